import { readStoredGates } from './stored-gates.ts';

test('gates that 2.2.0 ignored in a file are left out with a warning', () => {
  const given = { MemoryQOS: true, SidecarContainers: false, HPAScaleToZero: true, MemoryQoS: true };
  const { gates, warnings } = readStoredGates(Object.entries(given), 'kubelet', '1.36');
  expect([...gates.keys()]).toEqual(['HPAScaleToZero', 'MemoryQoS']);
  expect(warnings).toEqual([
    'featureGates: MemoryQOS=true is ignored, because Kubernetes 1.36 does not accept it',
    'featureGates: SidecarContainers=false is ignored, because Kubernetes 1.36 does not accept it',
  ]);
});

test("an invalid gate of the component stays, so that the component's check rejects it", () => {
  const { gates, warnings } = readStoredGates([['KubeProxyIPVS', 'true']], 'kube-proxy', '1.34');
  expect([[...gates.keys()], warnings]).toEqual([['KubeProxyIPVS'], []]);
});
