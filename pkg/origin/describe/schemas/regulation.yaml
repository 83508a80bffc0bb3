schemas:
  BindingMatrix:
    go: regulation.profile
    description: The position weight matrix of a transcription factor's binding sites.
    properties:
      stable_id: Stable ID of the matrix, such as ENSPFM0001.
      name: Name of the matrix in its source.
      source: Experiment or collection from which the matrix comes, such as SELEX.
      associated_transcription_factor_complexes: Transcription factors and complexes that bind such sites.
      threshold: Lowest score at which a sequence counts as a match.
      length: Number of positions.
      unit: Unit of the values. It is Frequencies, Probabilities, Weights or Bits.
      elements: The values of the four bases, by position, counted from 1.
      elements_string: The matrix as text, with a line for each of A, C, G and T, and a tab after each value.
      max_position_sum: Largest sum of the four values at one position.

  BindingMatrixColumn:
    go: regulation.element
    description: The values of the four bases at one position of a binding matrix, in the unit of the matrix.
    properties:
      A: Value of adenine.
      C: Value of cytosine.
      G: Value of guanine.
      T: Value of thymine.
