import { rmSync } from 'node:fs';
import path from 'node:path';
import { Server, ServerCredentials, status, type handleUnaryCall } from '@grpc/grpc-js';
import { fromJSON, type ServiceDefinition } from '@grpc/proto-loader';
import { VirtualClock } from '../../base/clock.ts';
import { temporaryDirectory } from '../../base/testing/temporary-directory.ts';
import { csiDescriptor } from '../../generated/grpc/csi.ts';
import { loaderOptions } from '../../generated/grpc/wire.ts';
import { PluginChannel } from './plugin-channel.ts';

const directory = temporaryDirectory('plugin-');
const socket = path.join(directory, 'csi.sock');
const clock = new VirtualClock();
let channel: PluginChannel;
let server: Server;

beforeEach(() => {
  server = new Server();
  channel = new PluginChannel(socket, { descriptor: csiDescriptor, package: 'csi.v1', name: 'Node' }, clock);
});
afterEach(() => {
  channel.close();
  server.forceShutdown();
  rmSync(socket, { force: true });
});

async function serve(NodeGetInfo: handleUnaryCall<object, object>): Promise<void> {
  server.addService(fromJSON(csiDescriptor, loaderOptions)['csi.v1.Node'] as ServiceDefinition, { NodeGetInfo });
  await new Promise((resolve) => {
    server.bindAsync(`unix:${socket}`, ServerCredentials.createInsecure(), resolve);
  });
}

const info = (): Promise<unknown> => channel.call('NodeGetInfo', {}, 1000);

test('fails while the plugin is down, and reaches it as soon as it is up', async () => {
  await expect(info()).rejects.toMatchObject({ code: 'unavailable' });
  await serve((_, respond) => respond(null, { node_id: 'a', max_volumes_per_node: 2 ** 40 }));
  expect(await info()).toEqual({ node_id: 'a', max_volumes_per_node: 2 ** 40 });
});

test("reports the plugin's status as upstream does", async () => {
  await serve((_, respond) => respond({ code: status.OUT_OF_RANGE, details: 'too large' }));
  await expect(info()).rejects.toMatchObject({
    code: 'outOfRange',
    message: 'rpc error: code = OutOfRange desc = too large',
  });
});

test('a pending call ends at its timeout, or when the channel is closed', async () => {
  await serve(() => void (interruptions.shift() as () => void)());
  const interruptions = [() => clock.advance(2000), () => channel.close()];
  await expect(info()).rejects.toMatchObject({ code: 'deadline' });
  await expect(info()).rejects.toMatchObject({ code: 'cancelled' });
});
