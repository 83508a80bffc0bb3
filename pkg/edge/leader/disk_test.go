package leader

import (
	"testing"
	"testing/synctest"
	"time"

	"mirrornet/pkg/test/sim/simnet"
)

func TestHungStateDiskHoldsNoOldData(t *testing.T) {
	simnet.Run(t, func(t *testing.T, network *simnet.Network) {
		n := newPolledNode(t, network, r115)
		n.State = t.TempDir()

		diskIsBack := make(chan struct{})
		n.disk.write = func(f savedFile) {
			<-diskIsBack
			n.writeFile(f)
		}
		n.run()

		for _, want := range []*Version{r116, r117} {
			n.servers[0].serve(want, responseTime)
			time.Sleep(pollInterval + saveWithin)

			if got := n.Current(); got.Hash != want.Hash {
				t.Errorf("the node serves %+v, want %+v", got.data, want.data)
			}
		}

		close(diskIsBack)
		synctest.Wait()

		restarted := New(n.Config)
		restarted.Restore()
		if got := restarted.state; got.Data != r117.data || got.Switches != 2 {
			t.Errorf("the disk has %+v, want the latest record and catalogue", got.record)
		}
	})
}
