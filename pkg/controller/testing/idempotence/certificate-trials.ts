import { defaultFeatures } from '../../../api/testing/default-features.ts';
import { clusterTrustBundles, podCertificateRequests } from '../../../client/certificate-resources.ts';
import { create, inOrder, mark } from '../../../client/testing/idempotence/steps.ts';
import type { ControllerTrial } from './controller-trial.ts';

const features = defaultFeatures;
const bundles = clusterTrustBundles(features);
const requests = podCertificateRequests(features);

export const certificateTrials: Readonly<Record<string, ControllerTrial>> = {
  'kube-apiserver-serving-clustertrustbundle-publisher-controller': {
    features,
    start: create(bundles, 'kubernetes.io:kube-apiserver-serving:old', {
      spec: { signerName: 'kubernetes.io/kube-apiserver-serving', trustBundle: 'old' },
    }),
    keeps: { marks: mark(bundles) },
  },
  'podcertificaterequest-cleaner-controller': {
    features,
    start: inOrder(
      create(requests, 'old', { metadata: { creationTimestamp: '2030-01-01T00:00:00Z' }, spec: {} }),
      create(requests, 'new', { spec: {} }),
    ),
    keeps: { marks: mark(requests) },
  },
};
