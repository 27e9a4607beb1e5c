package dump

import v1 "k8s.io/api/core/v1"

// resetExportedStorage drops what the API server ignores when it creates a volume or a claim from the output of
// kubectl get. This has no effect on those that exist, because the manifest does not replace them.
func (m *Manifest) resetExportedStorage() {
	for _, pv := range m.others.Plugins.PersistentVolumes {
		pv.Status = v1.PersistentVolumeStatus{Phase: v1.VolumeAvailable}
		pv.DeletionTimestamp = nil
	}
	for _, claim := range m.Claims {
		claim.UID = ""                // A volume that names the exported claim's UID does not accept the new claim.
		if claim.Status.Phase == "" { // Otherwise it would pass for bound as soon as it names a volume.
			claim.Status.Phase = v1.ClaimPending
		}
	}
}
