import { claimFinalizer } from '../../api/devices/resource-claims.ts';
import { pods, resourceClaims, resourceClaimTemplates } from '../../client/resources.ts';
import type { Pod } from '../../generated/types/core-v1.ts';
import type { ResourceClaim, ResourceClaimTemplate } from '../../generated/types/resource-v1.ts';
import { type ControllerRig, withRig } from '../testing/rig.ts';
import { resourceClaimController } from './resource-claim-controller.ts';

const allocation = { devices: { results: [{ request: 'r', driver: 'gpu.com', pool: 'n', device: 'a' }] } };

function template(rig: ControllerRig): void {
  rig.server.seed(resourceClaimTemplates, {
    apiVersion: 'resource.k8s.io/v1',
    kind: 'ResourceClaimTemplate',
    metadata: { namespace: 'x', name: 't' },
    spec: {
      metadata: { labels: { app: 'gpu' } },
      spec: { devices: { requests: [{ name: 'r', exactly: { deviceClassName: 'gpu' } }] } },
    },
  } as unknown as ResourceClaimTemplate);
}
function pod(rig: ControllerRig, name: string, resourceClaims: Pod['spec']['resourceClaims'], nodeName?: string): Pod {
  rig.server.seed(pods, {
    apiVersion: 'v1',
    kind: 'Pod',
    metadata: { namespace: 'x', name },
    spec: { containers: [], resourceClaims, ...(nodeName === undefined ? {} : { nodeName }) },
    status: { phase: 'Pending' },
  } as unknown as Pod);
  return rig.server.get(pods, `x/${name}`) as Pod;
}
function sharedClaim(rig: ControllerRig, status: ResourceClaim['status']): void {
  rig.server.seed(resourceClaims, {
    apiVersion: 'resource.k8s.io/v1',
    kind: 'ResourceClaim',
    metadata: { namespace: 'x', name: 'shared', finalizers: [claimFinalizer] },
    spec: {},
    status,
  } as unknown as ResourceClaim);
}
const end = (rig: ControllerRig, name: string): void => {
  rig.server.change(pods, `x/${name}`, (found) => ({
    ...found,
    status: { ...found.status, phase: 'Succeeded' as const },
  }));
};

test('a pod gets its own claim from the template, which is named in its status and deleted when the pod terminates', async () => {
  await withRig([resourceClaimController], async (rig) => {
    const made = pod(rig, 'p', [{ name: 'gpu', resourceClaimTemplateName: 't' }]);
    await rig.until('the reason why it waits', () =>
      rig.events().some((event) => event.startsWith('FailedResourceClaimCreation: PodResourceClaim gpu')),
    );
    template(rig);
    const named = (): string | undefined =>
      rig.server.get(pods, 'x/p')?.status?.resourceClaimStatuses?.[0]?.resourceClaimName;
    await rig.until('the claim', () => named() !== undefined);
    const [claim, ...others] = rig.server.all(resourceClaims);
    expect(others).toEqual([]);
    expect(claim?.metadata).toMatchObject({
      name: named(),
      labels: { app: 'gpu' },
      annotations: { 'resource.kubernetes.io/pod-claim-name': 'gpu' },
      ownerReferences: [{ kind: 'Pod', uid: made.metadata.uid, controller: true }],
    });
    expect(claim?.metadata.name).toMatch(/^p-gpu-/);
    end(rig, 'p');
    await rig.until('the claim is deleted', () => rig.server.all(resourceClaims).length === 0);
  });
});

test('the devices of a shared claim are freed when its last pod terminates', async () => {
  await withRig([resourceClaimController], async (rig) => {
    const entry = [{ name: 'gpu', resourceClaimName: 'shared' }];
    const users = ['p', 'q'].map((name) => pod(rig, name, entry, 'n'));
    sharedClaim(rig, {
      allocation,
      reservedFor: users.map(({ metadata }) => ({
        resource: 'pods',
        name: metadata.name ?? '',
        uid: metadata.uid ?? '',
      })),
    });
    const claim = (): ResourceClaim | undefined => rig.server.get(resourceClaims, 'x/shared');
    end(rig, 'p');
    await rig.until('one user is left', () => claim()?.status.reservedFor?.length === 1);
    expect(claim()?.status.allocation).toEqual(allocation);
    rig.server.remove(pods, 'x/q');
    await rig.until('the devices are free', () => claim()?.status.allocation === undefined);
    await rig.until('the claim can be deleted', () => (claim()?.metadata.finalizers ?? []).length === 0);
  });
});

test('a manually bound pod has its allocated claim reserved', async () => {
  await withRig([resourceClaimController], async (rig) => {
    sharedClaim(rig, { allocation });
    const user = pod(rig, 'p', [{ name: 'gpu', resourceClaimName: 'shared' }], 'n');
    await rig.until(
      'it is reserved',
      () =>
        rig.server.get(resourceClaims, 'x/shared')?.status.reservedFor?.some(({ uid }) => uid === user.metadata.uid) ===
        true,
    );
  });
});

test('a manually bound pod has its claim reserved when it is allocated for another pod', async () => {
  await withRig([resourceClaimController], async (rig) => {
    sharedClaim(rig, {});
    const user = pod(rig, 'p', [{ name: 'gpu', resourceClaimName: 'shared' }], 'n');
    // A second pod shows that the controller has processed the first.
    template(rig);
    pod(rig, 'q', [{ name: 'gpu', resourceClaimTemplateName: 't' }]);
    await rig.until('the other claim', () => rig.server.all(resourceClaims).length === 2);
    rig.server.change(resourceClaims, 'x/shared', (claim) => ({ ...claim, status: { allocation } }));
    const users = (): readonly string[] =>
      rig.server.get(resourceClaims, 'x/shared')?.status.reservedFor?.map(({ uid }) => uid) ?? [];
    await rig.until('it is reserved', () => users().includes(user.metadata.uid ?? ''));
  });
});

test('a restarted controller does not recreate a claim that its informer has not seen', async () => {
  await withRig(
    [
      (context) => {
        const informer = context.informers.informer(resourceClaims);
        jest.spyOn(informer, 'get').mockReturnValue(undefined);
        jest.spyOn(informer, 'byIndex').mockReturnValue([]);
        return resourceClaimController(context);
      },
    ],
    async (rig) => {
      template(rig);
      const { metadata } = pod(rig, 'p', undefined);
      rig.server.seed(resourceClaims, {
        apiVersion: 'resource.k8s.io/v1',
        kind: 'ResourceClaim',
        metadata: {
          namespace: 'x',
          name: 'p-gpu-1',
          ownerReferences: [{ apiVersion: 'v1', kind: 'Pod', name: 'p', uid: metadata.uid ?? '', controller: true }],
        },
        spec: {},
        status: {},
      } as unknown as ResourceClaim);
      const entry = { name: 'gpu', resourceClaimTemplateName: 't' };
      rig.server.change(pods, 'x/p', (found) => ({
        ...found,
        spec: { ...found.spec, resourceClaims: [entry] },
        status: { ...found.status, resourceClaimStatuses: [{ name: 'gpu', resourceClaimName: 'p-gpu-1' }] },
      }));
      pod(rig, 'q', [entry]);
      await rig.until('the claim of a pod that has none', () => rig.server.all(resourceClaims).length > 1);
      expect(rig.server.all(resourceClaims).filter(({ metadata: { name } }) => name?.startsWith('p-'))).toHaveLength(1);
    },
  );
});

test('a terminated pod frees the devices that it requested as extended resources', async () => {
  await withRig([resourceClaimController], async (rig) => {
    const { metadata } = pod(rig, 'p', undefined, 'n');
    rig.server.change(pods, 'x/p', (found) => ({
      ...found,
      status: { ...found.status, extendedResourceClaimStatus: { resourceClaimName: 'shared', requestMappings: [] } },
    }));
    const users = ['p', 'gone'].map((name) => ({ resource: 'pods', name, uid: metadata.uid ?? '' }));
    sharedClaim(rig, { allocation, reservedFor: users });
    const status = (): ResourceClaim['status'] | undefined => rig.server.get(resourceClaims, 'x/shared')?.status;
    await rig.until('only it uses the claim', () => status()?.reservedFor?.length === 1);
    end(rig, 'p');
    await rig.until('the devices are free', () => status()?.allocation === undefined);
  });
});
