import { stub } from '../../base/testing/stub.ts';
import type { Pod } from '../../generated/types/core-v1.ts';

/** Returns the pod shop/web with the UID "u". By default, it has one container, named "app". */
export function webPod(spec: object = {}, metadata: object = {}, status: object = {}): Pod {
  return stub({
    apiVersion: 'v1',
    kind: 'Pod',
    metadata: { namespace: 'shop', name: 'web', uid: 'u', ...metadata },
    spec: { containers: [{ name: 'app' }], ...spec },
    status,
  });
}
