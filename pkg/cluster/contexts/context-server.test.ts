import { temporaryDirectory } from '../../base/testing/temporary-directory.ts';
import { kindConfig } from '../model/settings/kind-config.ts';
import { sandboxFiles, sandboxOf } from '../model/state/layout.ts';
import { contextServer, isContextServer } from './context-server.ts';

const specOf = (networking: Readonly<Record<string, string | number>>) => kindConfig({ networking }, '/', {}).spec;

test.each([
  ['0.0.0.0', 'https://0.0.0.0:6443'],
  ['::1', 'https://[::1]:6443'],
  ['127.0.0.1', undefined],
])('with the apiServerAddress %s, the kubeconfig has the server %s', (apiServerAddress, server) => {
  const spec = specOf({ apiServerAddress, apiServerPort: 6443 });
  expect(contextServer(temporaryDirectory('state-'), spec)).toBe(server);
});

test('without apiServerPort, the kubeconfig has the port that was published', async () => {
  const stateDirectory = temporaryDirectory('state-');
  const spec = specOf({ apiServerAddress: '0.0.0.0' });
  await sandboxFiles.ports.write(sandboxOf(stateDirectory), [
    {
      kind: 'Mapping',
      service: 'm-k8s',
      servicePort: 6443,
      protocol: 'TCP',
      address: '0.0.0.0',
      wanted: 0,
      port: 4567,
    },
  ]);
  expect(contextServer(stateDirectory, spec)).toBe('https://0.0.0.0:4567');
  expect(isContextServer('https://0.0.0.0:4567', spec)).toBe(true);
  expect(isContextServer('https://127.0.0.1:4567', spec)).toBe(false);
});
