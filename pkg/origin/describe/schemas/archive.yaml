schemas:
  StableIdHistory:
    go: archive.record
    description: The state of a current or retired stable ID.
    properties:
      id: Stable ID, without its version.
      version:
        type: [integer, string]
        description: Version that this record describes. It is a string if the request gave it.
      type: Kind of the feature, such as Gene, Transcript or Translation.
      is_current: The string 1 if this version is in the served release, otherwise the empty string.
      release: Last release that has this version.
      assembly: Assembly of that release, such as GRCh38.
      latest: The stable ID with its latest version.
      possible_replacement: Stable IDs that may have succeeded a retired one.
      peptide: Sequence of a protein that is not current, if the archive has it.

  StableIdReplacement:
    go: archive.replacement
    description: A possible successor of a retired stable ID.
    properties:
      stable_id: Stable ID of the successor.
      score: Similarity of the two features, from 0 to 1.
