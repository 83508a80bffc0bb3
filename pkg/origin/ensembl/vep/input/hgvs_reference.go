package input

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"mirrornet/pkg/genome/bio/hgvs"
	"mirrornet/pkg/genome/bio/refseq"
	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/genome/reader/annotation"
	"mirrornet/pkg/genome/reader/annotation/database"
	"mirrornet/pkg/origin/ensembl/shared/datakind"
	"mirrornet/pkg/origin/ensembl/vep/variant"
)

// hgvsReference holds the transcripts on which a c., n. or p. name can be counted, the preferred one first.
type hgvsReference struct {
	name        string // as written
	transcripts []annotation.Placed
	gene        bool // the name leaves the choice of the transcript to the server
	standIn     bool // the transcripts only cross-reference the name

	labels []string // what else the name states about its reference
	// undecided is a transcript that was passed over because several changes of it fit a protein name.
	undecided string
}

var (
	refSeqAccession  = regexp.MustCompile(`(?i)^[NX][MRP]_\d+(?:\.\d+)?$`)
	ensemblAccession = regexp.MustCompile(`(?i)^ENS[A-Z]*\d+(?:\.\d+)?$`)
)

// cutVersion splits a name such as NM_000484.4. The version is empty if there is none.
func cutVersion(name string) (stem, version string) {
	i := strings.LastIndexByte(name, '.')
	if i < 1 || i+1 == len(name) || strings.Trim(name[i+1:], "0123456789") != "" {
		return name, ""
	}
	return name[:i], name[i+1:]
}

// referenceOf finds the reference of a name. Among several names before the change, a transcript or protein wins.
func (r *Reader) referenceOf(ctx context.Context, in hgvs.Input) (best hgvsReference, err error) {
	if in.Head != in.Reference && !in.Accession {
		best, err = r.lookUpReference(ctx, in.Head)
		if err != nil || len(best.transcripts) > 0 {
			return best, cmp.Or(err, best.refuseStandIn())
		}
	}

	names := append([]string{in.Reference}, in.Labels...)
	for i, name := range names {
		ref, err := r.lookUpReference(ctx, name)
		if err != nil {
			return ref, err
		}

		better := len(best.transcripts) == 0 || (best.gene && !ref.gene)
		if len(ref.transcripts) > 0 && better {
			best = ref
			best.labels = slices.Delete(slices.Clone(names), i, i+1)
		}
		if in.Accession {
			break
		}
	}
	if len(best.transcripts) > 0 {
		return best, best.refuseStandIn()
	}
	return best, r.unknownReference(ctx, in)
}

// refuseStandIn returns an error if the transcripts only cross-reference the name. A position on them may be thousands
// of bases off.
func (ref hgvsReference) refuseStandIn() error {
	if !ref.standIn {
		return nil
	}

	t := ref.transcripts[0]
	cause := fmt.Sprintf("This server lacks %.100s, and %s, which cross-references it, is not known as its MANE pair",
		ref.name, t.ID)
	if partner, _ := t.Attribute("MANE_Select"); partner != "" {
		cause = fmt.Sprintf("This server lacks %.100s, and %s, which cross-references it, is the MANE pair of %s",
			ref.name, t.ID, partner)
	}

	return unloadedName{why: &hgvs.Error{Sentence: cause + ". Write the change on the chromosome, or load RefSeq's " +
		"transcripts (otherfeatures). For MANE pairs, it suffices to load MANE's summary table with --xrefs"}}
}

// lookUpReference returns the transcripts of one name. If the stated version is missing, it takes another.
func (r *Reader) lookUpReference(ctx context.Context, name string) (hgvsReference, error) {
	found, err := r.transcriptsNamed(ctx, name)
	if err != nil {
		return hgvsReference{}, err
	}

	name, err = r.wholeID(ctx, name, found)
	if err != nil {
		return hgvsReference{}, err
	}

	stem, version := cutVersion(name)
	if version != "" && !hasSameModel(found, name) {
		others, err := r.transcriptsNamed(ctx, stem)
		if err != nil {
			return hgvsReference{}, err
		}

		if len(withID(others, name)) > 0 {
			found = others
		}
	}

	isRefSeq := refSeqAccession.MatchString(name)
	if isRefSeq && len(found) > 0 {
		cached, err := r.cachedRefSeq(ctx, found[0])
		if err != nil {
			return hgvsReference{}, err
		}
		found = append(withID(cached, name), found...)
	}

	ref := hgvsReference{name: name, transcripts: found}
	own := withID(found, name)
	switch {
	case len(found) == 0:
	case len(own) > 0 && !isGene(name, own[0]):
		exact := slices.IndexFunc(own, func(t annotation.Placed) bool {
			return strings.EqualFold(versionedID(t, name), name)
		})
		ref.transcripts = []annotation.Placed{own[max(exact, 0)]}
	case isRefSeq:
		ref.transcripts, ref.standIn = substituteTranscripts(found, name)
	default:
		ref.gene = len(found) > 1 || isGene(name, found[0]) || isUniProt(name, found[0])
	}

	if ref.standIn {
		genomedb.TraceOf(ctx).Want(datakind.RefSeqModels)
	}
	return ref, nil
}

// hasSameModel reports whether one of some transcripts has a name as its ID, or is its MANE partner. Such a partner is
// better than another version of the name.
func hasSameModel(found []annotation.Placed, name string) bool {
	_, standIn := substituteTranscripts(found, name)
	return !standIn || len(withID(found, name)) > 0
}

func (r *Reader) transcriptsNamed(ctx context.Context, name string) ([]annotation.Placed, error) {
	found, err := r.Data.Transcripts.Named(ctx, name)

	if omitted, ok := errors.AsType[*database.Omitted](err); ok {
		return nil, invalid("%s", omitted.Error())
	}
	return found, err
}

// cachedRefSeq returns the RefSeq transcripts of a VEP cache that overlap near. They have their own bases, but a cache
// cannot be searched by name.
func (r *Reader) cachedRefSeq(ctx context.Context, near annotation.Placed) (list []annotation.Placed, err error) {
	cache, ok, _ := r.Data.Caches.Source(r.Data.Species.Name, r.Data.Version, annotation.RefSeq, r.Data.Source.Bases)
	if !ok || cache == nil { // its only error says that there is none
		return nil, nil
	}

	all, err := cache.Transcripts(ctx, near.Sequence, near.Start, near.End)
	for _, t := range all {
		list = append(list, annotation.Placed{Sequence: near.Sequence, Transcript: t})
	}
	return list, err
}

// substituteTranscripts returns the transcripts to use for a RefSeq accession that they only cross-reference. A MANE
// transcript is identical to its RefSeq partner, so it is no stand-in.
func substituteTranscripts(found []annotation.Placed, accession string) (list []annotation.Placed, standIn bool) {
	for _, t := range found {
		if refseq.IsMANEPartner(t, accession) {
			return []annotation.Placed{t}, false
		}
	}
	return found, true
}

// versionedID returns the versioned ID of the transcript, of its protein or of its gene if name is that ID in any
// version.
func versionedID(t annotation.Placed, name string) string {
	stem, _ := cutVersion(name)
	accession := refSeqAccession.MatchString(name) || ensemblAccession.MatchString(name)

	ids := []string{t.ID, t.ProteinID, t.GeneID}
	versions := []int{t.Version, t.ProteinVersion, t.GeneVersion}
	for i, id := range ids {
		held := id
		if versions[i] > 0 {
			held += "." + strconv.Itoa(versions[i])
		}

		// Elsewhere a dot need not begin a version: AT1G01010.2 is a transcript of the gene AT1G01010.
		heldStem, _ := cutVersion(held)
		versioned := accession || (versions[i] > 0 && id != t.GeneID)
		if strings.EqualFold(name, id) || (versioned && strings.EqualFold(stem, heldStem)) {
			return held
		}
	}
	return ""
}

// withID returns the transcripts for which name is an ID of any version.
func withID(all []annotation.Placed, name string) []annotation.Placed {
	return slices.DeleteFunc(slices.Clone(all), func(t annotation.Placed) bool { return versionedID(t, name) == "" })
}

// isGene reports whether name is the symbol or ID of a transcript's gene, and not that of the transcript or protein.
func isGene(name string, t annotation.Placed) bool {
	stem, _ := cutVersion(name)
	geneStem, _ := cutVersion(t.GeneID)
	is := func(id string) bool { return strings.EqualFold(name, id) }

	ofGene := is(t.Symbol) || is(t.GeneID) || (ensemblAccession.MatchString(name) && strings.EqualFold(stem, geneStem))
	return ofGene && !is(t.ID) && !is(t.ProteinID)
}

// isUniProt reports whether name is a Swiss-Prot accession of the transcript's protein.
func isUniProt(name string, t annotation.Placed) bool {
	return slices.ContainsFunc(t.SwissProt, func(accession string) bool {
		stem, _ := cutVersion(accession)
		return strings.EqualFold(name, stem) || strings.EqualFold(name, accession)
	})
}

// substitution returns a warning if t is another version than the name asked for.
func (ref hgvsReference) substitution(t annotation.Placed) (list variant.Warnings) {
	held := versionedID(t, ref.name)
	_, version := cutVersion(ref.name)
	isHeld := slices.ContainsFunc([]string{held, t.ID, t.ProteinID, t.GeneID}, func(id string) bool {
		return strings.EqualFold(id, ref.name)
	})

	if held != "" && version != "" && !isHeld {
		list.Add(variant.OtherVersion, "This server lacks %s. The name was counted on %s", ref.name, held)
	}
	return list
}

// explain returns the error of a name that fits no transcript. why is the reason for one of them, t.
func (ref hgvsReference) explain(why *hgvs.Error, t annotation.Placed) error {
	explained := *why
	causes := ref.substitution(t)
	causes.AddModelWarnings(t.Transcript, variant.ModelUse{Numbers: true})

	for _, w := range causes {
		explained.Sentence += ". " + w.Sentence
	}
	return &explained
}
