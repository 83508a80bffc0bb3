package annotate

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"regexp"
	"strings"

	"mirrornet/pkg/genome/reader/assembly"
	"mirrornet/pkg/origin/ensembl/vep"
	"mirrornet/pkg/util/words"
)

// explainResults adds to the summary what a reader of the output could misunderstand. None of it is a warning, so none
// of it fails --strict.
func (cfg *config) explainResults(ctx context.Context, report *summary) error {
	if err := cfg.explainAssembly(ctx, report); err != nil {
		return err
	}

	if cells := report.guardedCells.Load(); cells > 0 {
		report.remark(words.Count(cells, "cell") + " got a leading apostrophe, so that a spreadsheet runs no formula. " +
			"--raw changes no cell.")
	}
	return nil
}

// likelyOtherAssembly holds, for a loaded assembly, the one that most other files of its species are on.
var likelyOtherAssembly = map[string]string{"GRCh38": "GRCh37", "GRCh37": "GRCh38", "GRCm39": "GRCm38"}

// explainAssembly tells of a lift.
func (cfg *config) explainAssembly(ctx context.Context, report *summary) error {
	if cfg.options.given().Get("input_assembly") == "" {
		return nil
	}

	_, lift, err := cfg.openLift(ctx)
	if lift != nil {
		report.remark("The positions were lifted from " + lift.Name + ".")
	}
	return err
}

// openLift returns the genome's mappings, and the one that the command line asks for, if any.
func (cfg *config) openLift(ctx context.Context) (*assembly.Liftover, *assembly.Lift, error) {
	species := cfg.loaded.Species
	liftover, err := assembly.LiftoverOf(ctx, species)
	if err != nil {
		return nil, nil, err
	}

	// The batch has already refused a name without a mapping.
	lift, _ := liftover.From(cmp.Or(cfg.options.given().Get("input_assembly"), species.Assembly))
	return liftover, lift, nil
}

// refuseAssembly returns the error for an input whose reference alleles or header contradict the genome.
func (cfg *config) refuseAssembly(ctx context.Context, in *input, reason string, found vep.AssemblyFinding) error {
	liftover, lift, err := cfg.openLift(ctx)
	if err != nil {
		return err
	}

	lines := []string{fmt.Sprintf("%s was refused%s. %s.", in.name, cfg.notWrittenNote(), reason)}
	if found.Remedy() != "" {
		lines = append(lines, cfg.adaptAdvice(found.Remedy())+".")
	}

	own := cfg.loaded.Species.Assembly
	switch {
	case lift != nil && found.MayBeOtherAssembly():
		lines = append(lines, "Correct or remove --input-assembly.")
	case lift != nil:
		lines = append(lines, "Otherwise correct or remove --input-assembly.")
	case found.MayBeOtherAssembly():
		lines = append(lines,
			fmt.Sprintf("If the variants are on %s after all, --input-assembly %[1]s annotates those that fit.", own),
			cfg.adviseLift(liftover, reason))
	default:
		lines = append(lines, fmt.Sprintf("As the file is, --input-assembly %s annotates the variants that fit.", own))
	}
	return errors.New(strings.Join(lines, "\n"))
}

// namedAssembly finds the assembly that a title or a header names, in the reason for a refusal.
var namedAssembly = regexp.MustCompile(`^The (?:title '.*'|header) names ([\w-]+)`)

// adviseLift names the flag that lifts variants, and the load if their mapping is missing.
func (cfg *config) adviseLift(liftover *assembly.Liftover, reason string) string {
	species := cfg.loaded.Species
	other := likelyOtherAssembly[species.Assembly]
	if match := namedAssembly.FindStringSubmatch(reason); match != nil {
		other = match[1]
	}
	if other == "" {
		return "To lift them, name their assembly with --input-assembly."
	}

	text := fmt.Sprintf("If they are on %s, lift them with --input-assembly %[1]s.", other)
	if _, err := liftover.From(other); err != nil {
		text += "\nThis genome has no such mapping yet. " + cfg.adaptAdvice(species.Core().Advice().AddChain(other))
	}
	return text
}
