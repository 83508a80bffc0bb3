package vep

import (
	"context"
	"errors"

	"mirrornet/pkg/genome/reader/assembly"
	"mirrornet/pkg/origin/ensembl"
	"mirrornet/pkg/origin/ensembl/shared/batch"
	"mirrornet/pkg/origin/ensembl/vep/input"
	"mirrornet/pkg/origin/ensembl/vep/varfile"
	"mirrornet/pkg/protocol/apispec"
)

func asksForLift(c ensembl.Call) bool { return batch.Flag(c, input.AssemblyParam) }

var errLiftNeedsStream = ensembl.BadRequest("%s lifts variants only in a stream: POST them to /vep with Accept: %s",
	input.AssemblyParam, apispec.NDJSON)

// refuseUndeclaredAssembly keeps a single request from ignoring the parameter.
func refuseUndeclaredAssembly(c ensembl.Call) error {
	if !asksForLift(c) {
		return nil
	}
	if _, isDeclared := c.Endpoint.Param(input.AssemblyParam); !isDeclared {
		return errLiftNeedsStream
	}
	return nil
}

// acceptOwnAssembly is like openLift for a request that cannot be lifted.
func (req *request) acceptOwnAssembly(ctx context.Context, c ensembl.Call) error {
	err := req.openLift(ctx, c)
	if req.data.Lift != nil || errors.As(err, new(*ensembl.Error)) {
		return errLiftNeedsStream
	}
	return err
}

// VCF keeps the input's records, so that it stays sorted and on one assembly. A generated record would be on the other.
var errLiftNeedsRecords = ensembl.BadRequest("With %s, VCF output needs VCF input with its header. Choose TSV as "+
	"the output", input.AssemblyParam)

// openLift sets the lift that a request asks for, if any.
func (req *request) openLift(ctx context.Context, c ensembl.Call) error {
	if !asksForLift(c) {
		return nil
	}

	liftover, err := assembly.LiftoverOf(ctx, req.data.Species)
	if err != nil {
		return err
	}

	req.data.Lift, err = liftover.From(batch.Option(c, input.AssemblyParam))
	req.input.OwnAssembly = req.data.Lift == nil
	if req.data.Lift != nil {
		req.annotate.VCF = true // vcf_string has the new place
	}
	return err
}

// liftsToVCF reports whether the input is lifted, and the output is VCF.
func (s *stream) liftsToVCF() bool {
	isVCF := s.file != nil && !s.file.TSV
	return s.data.Lift != nil && isVCF
}

// readLiftedHeader refuses VCF as the output of another format, and notes whether the mitochondrion needs no lift.
func (s *stream) readLiftedHeader(ctx context.Context, h *varfile.Header) (err error) {
	if s.liftsToVCF() && !h.Declared() {
		return errLiftNeedsRecords
	}

	s.input.SharesMitochondrion, err = input.SharesMitochondrion(ctx, &s.data, h)
	return err
}
