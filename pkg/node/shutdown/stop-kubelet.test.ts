import { replaceExports, SimulatedHost } from '../../base/testing/simulated-host/simulated-host.ts';

const host = new SimulatedHost();
const client = { call: jest.fn(), close: jest.fn() };
replaceExports('cluster/host/control-client', { ControlClient: jest.fn(() => client) });
replaceExports('cluster/host/admin-kubeconfig', { loadAdminConfig: () => ({}) });

async function stop(): Promise<readonly string[]> {
  await (await import('./stop-kubelet.ts')).stopKubelet();
  return host.lines.splice(0);
}

beforeEach(() => {
  host.boot(0);
  host.files.write('/run/services/single-node/supervisor', '5000001');
  host.files.write('/proc/5000001/cmdline', 'bash supervise.sh');
});

test('systemd stops the kubelet if it runs the node', async () => {
  host.files.makeDirectory('/run/systemd/system');
  expect(await stop()).toEqual(['run systemctl stop kubelet']);
});

test("a process that reuses a supervisor's ID gets no signal", async () => {
  host.files.write('/run/services/kubelet/supervisor', '5000002');
  host.files.write('/proc/5000002/cmdline', 'postgres');
  expect(await stop()).toEqual(['kill -SIGTERM 5000001']);
});

test('a quick cluster keeps its control plane, unless it cannot stop the kubelet alone', async () => {
  host.files.write('/run/coxswain.sock');
  client.call.mockResolvedValueOnce('').mockRejectedValueOnce(new Error('not found'));
  expect(await stop()).toEqual([]);
  expect(client.call).toHaveBeenCalledWith('DELETE', '/kubelet');
  expect(await stop()).toEqual(['kill -SIGTERM 5000001']);
  expect(client.close).toHaveBeenCalledTimes(2);
});
