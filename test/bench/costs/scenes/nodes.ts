import type { Pod } from '../../../../pkg/generated/types/core-v1.ts';
import type { OpenScene, Scene } from '../scene.ts';

export const kubelet: Scene = {
  program: 'kubelet',
  among: 'running pods',
  sizes: [5, 50],
  async open(size): Promise<OpenScene> {
    const { KubeletRig } = await import('../../../../pkg/kubelet/testing/kubelet-rig.ts');
    const { pods } = await import('../../../../pkg/client/resources.ts');
    const rig = new KubeletRig();
    await rig.start();
    const make = (name: string): void => {
      rig.server.seed(pods, {
        apiVersion: 'v1',
        kind: 'Pod',
        metadata: { namespace: 'default', name, uid: name },
        spec: {
          nodeName: 'w1',
          restartPolicy: 'Always',
          terminationGracePeriodSeconds: 1,
          containers: [{ name: 'web', image: 'nginx:1.22.1', imagePullPolicy: 'IfNotPresent' }],
        },
        status: { phase: 'Pending' },
      } as unknown as Pod);
    };
    const isRunning = (name: string): boolean => rig.server.get(pods, `default/${name}`)?.status?.phase === 'Running';
    for (let i = 0; i < size; i++) make(`there-${i}`);
    await rig.until('all pods run', () => Array.from({ length: size }, (_, i) => `there-${i}`).every(isRunning));
    return {
      close: () => rig.end(),
      works: [
        {
          name: 'start a pod',
          growthMax: 2,
          once: (n) => {
            make(`new-${n}`);
            return rig.until('the new pod runs', () => isRunning(`new-${n}`));
          },
        },
        { name: 'ten quiet seconds', growthMax: 10, once: () => rig.advanceSeconds(10) },
      ],
    };
  },
};

export const kubeProxy: Scene = {
  program: 'kube-proxy',
  among: 'Services',
  sizes: [100, 1000],
  async open(size): Promise<OpenScene> {
    const { ProxyRig } = await import('../../../../pkg/proxy/testing/proxy-rig.ts');
    const { NftablesWriter } = await import('../../../../pkg/proxy/nftables/nftables-writer.ts');
    const { advanceSeconds } = await import('../../../../pkg/client/testing/virtual-time.ts');
    const { endpointSlices } = await import('../../../../pkg/client/resources.ts');
    const rig = new ProxyRig();
    for (let i = 0; i < size; i++) rig.serve(i);
    rig.start('IPv4', new NftablesWriter(rig.kernel.run, 'IPv4'));
    await advanceSeconds(rig.clock, 10);
    const change = async (n: number): Promise<void> => {
      rig.server.change(endpointSlices, 'a/s7', (old) => ({
        ...old,
        endpoints: [{ addresses: [`172.17.0.${(n % 250) + 1}`], nodeName: 'n' }],
      }));
      await advanceSeconds(rig.clock, 2);
    };
    return { close: () => rig.end(), works: [{ name: 'follow a change of one', growthMax: 1.2, once: change }] };
  },
};
