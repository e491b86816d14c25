import { VirtualClock } from '../../../base/clock.ts';
import { temporaryDirectory } from '../../../base/testing/temporary-directory.ts';
import { PluginChannel } from '../../plugins/plugin-channel.ts';
import { SocketCsiDriver } from './csi-driver.ts';

const call = jest.spyOn(PluginChannel.prototype, 'call');
const driver = new SocketCsiDriver(`${temporaryDirectory('csi-')}/csi.sock`, new VirtualClock());
const volume = { volume_id: 'v' };

beforeEach(() => void call.mockClear());
afterAll(() => driver.close());

test.each([
  ['NodeStageVolume', () => driver.stage(volume), volume],
  ['NodePublishVolume', () => driver.publish(volume), volume],
  ['NodeExpandVolume', () => driver.expand(volume), volume],
  ['NodeUnpublishVolume', () => driver.unpublish('v', '/t'), { ...volume, target_path: '/t' }],
  ['NodeUnstageVolume', () => driver.unstage('v', '/s'), { ...volume, staging_target_path: '/s' }],
])('calls %s, and reports its failure', async (method, act, request) => {
  call.mockRejectedValue(new Error('busy'));
  await expect(act()).rejects.toThrow('busy');
  expect(call).toHaveBeenCalledWith(method, request, 120_000, undefined);
});

test('remembers the capabilities, but not a failure to get them', async () => {
  call
    .mockRejectedValueOnce(new Error('starting'))
    .mockResolvedValue({ capabilities: [{ rpc: { type: 'EXPAND_VOLUME' } }] });
  await expect(driver.capabilities()).rejects.toThrow('starting');
  await driver.capabilities();
  expect(await driver.capabilities()).toEqual(new Set(['EXPAND_VOLUME']));
  expect(call).toHaveBeenCalledTimes(2);
});
