import { bundleName, cachedCommand } from './choose-bundle.ts';

test.each([
  ['kubelet --v=2', 'kubelet'],
  ['internal forward', 'cluster-services'],
  ['internal build-images', 'internal'],
  ['single-node --state=state.tar', 'single-node'],
  ['single-node --node-name=w1 --join=node.conf', 'quick-worker'],
  ['single-node --join=node.conf --in-container', 'single-node'],
])('"%s" runs from the bundle %s', (line, name) => {
  expect(bundleName(line.split(' '))).toBe(name);
});

test.each([
  ['cli create shop --quick', 'create'],
  ['cli image ls', 'image-list'],
  ['cli kind create cluster', 'kind-create'],
  ['cli create --help', undefined],
  ['cli image ../other', undefined],
  ['kubectl create', undefined],
])('the code cache of "%s" is that of the command %s', (line, name) => {
  expect(cachedCommand(line.split(' '))).toBe(name);
});
