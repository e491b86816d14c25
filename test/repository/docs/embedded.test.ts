import vm from 'node:vm';
import { until } from '../../../pkg/base/testing/until.ts';
import type { ControlPlane } from '../../../pkg/libraries/embedded/control-plane.ts';
import * as library from '../../../pkg/libraries/embedded/library.ts';
import { blockOf } from './code-blocks.ts';

/** Runs an example from the testing guide, and returns the control plane that it starts. */
function runExample(marker: string): Promise<ControlPlane> {
  const example = blockOf('docs/control-plane.md', marker).replace(
    /^import (.*) from 'coxswain\/testing'/,
    'const $1 = library',
  );
  const run = vm.runInThisContext(`async (library) => {
    ${example}
    return controlPlane;
  }`) as (imports: object) => Promise<ControlPlane>;
  return run(library);
}

async function send(controlPlane: ControlPlane, path: string, object?: object): Promise<[number, string]> {
  const { status, body } = await controlPlane.transport('kubernetes-admin', 'system:masters').send({
    method: object === undefined ? 'GET' : 'POST',
    path,
    headers: { 'content-type': 'application/json' },
    ...(object !== undefined && { body: JSON.stringify(object) }),
    signal: new AbortController().signal,
  });
  let text = '';
  for await (const chunk of body) text += String(chunk);
  return [status, text];
}

let controlPlane: ControlPlane;
afterEach(() => controlPlane.stop());

test('the simulated containers example starts two nodes with a container runtime', async () => {
  controlPlane = await runExample("containers: 'simulated'");
  const runtimes = async () => (await send(controlPlane, '/api/v1/nodes'))[1].match(/containerd:\/\//g) ?? [];
  await until('both nodes', async () => (await runtimes()).length >= 2);
  expect(await runtimes()).toHaveLength(2);
});

test('the virtual time example advances one hour and fails one write', async () => {
  controlPlane = await runExample('VirtualClock');
  const create = () => send(controlPlane, '/api/v1/namespaces/default/configmaps', { metadata: { name: 'settings' } });
  expect(await create()).toEqual([409, expect.stringContaining('Conflict')]);
  expect(await create()).toEqual([201, expect.stringContaining('"creationTimestamp":"2026-01-01T01:00:00Z"')]);
});
