package h2

import (
	"bytes"
	"maps"
	"testing"

	"golang.org/x/net/http2"
)

// A merged SETTINGS frame has no repetition, and the effect of the original one.
func FuzzMergeSettings(f *testing.F) {
	f.Add([]byte("\x00\x01\x00\x00\x00\x00" + "\x00\x04\x00\x00\x00\x09" + "\x00\x01\x00\x00\x10\x00"))
	f.Add([]byte("\x00\x04\x00\x00\x00\x01" + "\x00\x04\x00\x00\x00\x02"))
	f.Add([]byte("\x00\x02\x00\x00\x00\x07" + "\x00\x02\x00\x00\x00\x00"))

	// effect reads a payload with the library.
	effect := func(payload []byte) (values map[http2.SettingID]uint32, err error) {
		var wire bytes.Buffer
		framer := http2.NewFramer(&wire, &wire)
		framer.WriteRawFrame(http2.FrameSettings, 0, 0, payload)

		read, err := framer.ReadFrame()
		if err != nil {
			return nil, err
		}

		values = map[http2.SettingID]uint32{}
		return values, read.(*http2.SettingsFrame).ForeachSetting(func(s http2.Setting) error {
			earlier, repeated := values[s.ID]
			values[s.ID] = s.Val
			if repeated && s.ID == http2.SettingHeaderTableSize {
				values[s.ID] = min(earlier, s.Val)
			}
			return s.Valid()
		})
	}

	f.Fuzz(func(t *testing.T, payload []byte) {
		want, invalid := effect(payload)
		repeats := len(want)*settingLen < len(payload)
		mergeable := invalid == nil && repeats && len(payload) <= maxSettings*settingLen

		merged, ok := mergeSettings(payload)
		if ok != mergeable {
			t.Fatalf("merged: %v, want %v", ok, mergeable)
		}
		if !ok {
			return
		}

		got, err := effect(merged)
		if err != nil || !maps.Equal(got, want) || len(merged) != len(want)*settingLen {
			t.Errorf("%x has the effect %v, %v; want %v", merged, got, err, want)
		}
	})
}
