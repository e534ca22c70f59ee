/** What of each spec is not Ready at rest, and the reason; empty: all of it is Ready. */
export const ends: Readonly<Record<string, readonly string[]>> = {
  "001": [],
  "003": [],
  "005": [],
  "007": [],
  "009": [],
  "011": [],
  "013": [],
  "015": [],
  "017": [],
  // OSDs on volume claims alone
  "019": [],
  "021": [],
  "023": [],
  "025": [],
  "027": [],
  "029": [],
  "031": [],
  // a pool for more hosts than there are
  "033": ["CephBlockPool NotEnoughDomains", "CephFilesystem NotEnoughDomains"],
  "035": [],
  "037": [],
  // a pool and a file system without a size
  "039": [
    "CephBlockPool InvalidSpec",
    "CephFilesystemSubVolumeGroup FilesystemMissing",
    "CephFilesystem is refused by the API server",
  ],
  "041": [],
  "043": [],
  "045": [],
  "047": [],
  "049": [],
  "051": [],
  "053": [],
  "055": [],
  "057": [],
  // a cluster outside Kubernetes
  "059": ["CephCluster ClusterConnecting"],
  "061": [],
  "063": [],
  "065": [],
  "067": [],
  // an image that does not exist
  "069": ["CephCluster DetectingVersion", "CephBlockPool CephUnreachable"],
  "071": [],
  "073": [],
  "075": [],
  "077": [],
  // OSDs on volume claims alone
  "079": [],
  // an image with Python 3.6
  "081": ["CephCluster UnsupportedVersion"],
  "083": [],
  "085": [],
  // encrypted OSDs; a pool with more PGs than Ceph allows on three OSDs
  "087": ["CephBlockPool StepFailed"],
  "089": [],
  // encrypted OSDs
  "091": [],
  // encrypted OSDs
  "093": [],
  // encrypted OSDs
  "095": [],
  "097": [],
  // encrypted OSDs
  "099": [],
  // an image of a Ceph that is too old
  "101": ["CephCluster UnsupportedVersion", "CephBlockPool CephUnreachable"],
  // OSDs on volume claims
  "103": [],
};

/** Fields that the operator reports as without effect, each with the specs that set it. */
export const withoutEffect: Readonly<Record<string, string>> = {
  "CephCluster mgr.modules[rook]": "005 007 013 019 021 023 025 027 031 035 051 057 059 061 067",
  "CephCluster resources.api": "047",
  "CephCluster resources.logCollector": "075",
  "CephCluster storage.config.bluestore_block_db_size": "061",
};

/**
 * Fields that no CRD has, each with the specs that set it. Kubernetes drops them, unless the client
 * asks for strict validation as kubectl does, so no status can name them.
 */
export const dropped: Readonly<Record<string, string>> = {
  "CephBlockPool replicated.minSize": "035",
  "CephCluster dashboard.placement": "039",
  "CephCluster healthCheck.livenessProbe.mgr.failureThreshold": "047",
  "CephCluster healthCheck.livenessProbe.mgr.timeoutSeconds": "047",
  "CephFilesystem dataPools[].replicated.minSize": "035",
  "CephFilesystem metadataPool.replicated.minSize": "035",
};

/** The hazards in Ceph's maps and options, with the specs that have them. */
export const hazardsInCeph: Readonly<Record<string, string>> = {
  // a single mon
  "DependsOnOneNode=mons": "071",
};
