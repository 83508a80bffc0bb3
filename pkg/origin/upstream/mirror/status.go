package mirror

import "mirrornet/pkg/protocol/apispec"

// Status describes the server and the stored answers: those in the folder, or those in memory if there is no folder.
func (m *Mirror) Status() apispec.UpstreamStatus {
	status := m.transport.Status()

	if m.folder != nil {
		disk := m.DiskStats()
		status.StoredAnswers, status.StoredBytes = int64(disk.Entries), disk.Bytes
		status.DiskFailing = m.folder.disk.Failure() != nil
		return status
	}

	memory := m.memory.Stats()
	status.StoredAnswers, status.StoredBytes = int64(memory.Entries), memory.Bytes
	return status
}
