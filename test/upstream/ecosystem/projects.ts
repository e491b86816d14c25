import type { Project } from './project.ts';
import { argoCd } from './projects/argo-cd.ts';
import { calico, calicoIpip } from './projects/calico.ts';
import { certManager } from './projects/cert-manager.ts';
import { cloudNativePg } from './projects/cloudnative-pg.ts';
import { keda } from './projects/keda.ts';
import { flux } from './projects/flux.ts';
import { istioCni } from './projects/istio-cni.ts';
import { kyverno } from './projects/kyverno.ts';
import { metricsServer } from './projects/metrics-server.ts';
import { tekton } from './projects/tekton.ts';
import { velero } from './projects/velero.ts';

/** The projects of `make ecosystem`, in the order in which they run. */
export const projects: readonly Project[] = [
  calico,
  calicoIpip,
  argoCd,
  kyverno,
  metricsServer,
  certManager,
  keda,
  cloudNativePg,
  tekton,
  flux,
  velero,
  istioCni,
];
