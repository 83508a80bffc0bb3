package otlp

import (
	"fmt"

	"google.golang.org/protobuf/encoding/protowire"

	"mirrornet/pkg/util/words"
)

// Field numbers of ExportTraceServiceResponse and ExportTracePartialSuccess. Their generated package imports gRPC.
const (
	partialSuccessField protowire.Number = 1
	rejectedSpansField  protowire.Number = 1
	errorMessageField   protowire.Number = 2
)

// A partialSuccess is the collector's report on an upload that it accepted. OTLP forbids a retry.
type partialSuccess struct {
	rejected int64 // spans; 0 if the message is only a warning
	message  string
}

func (p partialSuccess) Error() string {
	return fmt.Sprintf("%s rejected: %.500s", words.Count(p.rejected, "span"), p.message)
}

// responseError returns the [partialSuccess] in the body of a successful response, or nil.
func responseError(body []byte) error {
	report, _ := protowire.ConsumeBytes(field(body, partialSuccessField, protowire.BytesType))
	rejected, _ := protowire.ConsumeVarint(field(report, rejectedSpansField, protowire.VarintType))
	message, _ := protowire.ConsumeString(field(report, errorMessageField, protowire.BytesType))

	if int64(rejected) <= 0 && message == "" {
		return nil
	}
	return partialSuccess{int64(rejected), message}
}

// field returns the encoded value of a field of a protobuf message, or nil.
func field(message []byte, number protowire.Number, kind protowire.Type) (value []byte) {
	for {
		foundNumber, foundKind, length := protowire.ConsumeField(message)
		if length < 0 {
			return value
		}

		if foundNumber == number && foundKind == kind {
			_, _, tagLength := protowire.ConsumeTag(message)
			value = message[tagLength:length]
		}
		message = message[length:]
	}
}
