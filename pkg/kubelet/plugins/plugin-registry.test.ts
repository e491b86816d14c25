import { rename, rm, utimes } from 'node:fs/promises';
import { createServer } from 'node:net';
import path from 'node:path';
import { loadPackageDefinition, Server, ServerCredentials, type ServiceClientConstructor } from '@grpc/grpc-js';
import { fromJSON } from '@grpc/proto-loader';
import { SystemClock } from '../../base/clock.ts';
import { silentLogger } from '../../base/log.ts';
import { temporaryDirectory } from '../../base/testing/temporary-directory.ts';
import { until } from '../../base/testing/until.ts';
import { csiDescriptor, type RegistrationStatus } from '../../generated/grpc/csi.ts';
import { loaderOptions } from '../../generated/grpc/wire.ts';
import { PluginRegistry, type RegisteredPlugin } from './plugin-registry.ts';

const clock = new SystemClock();
const { Registration } = loadPackageDefinition(fromJSON(csiDescriptor, loaderOptions))[
  'pluginregistration'
] as unknown as { readonly Registration: ServiceClientConstructor };

let directory: string;
let reported: RegistrationStatus[];
let registered: RegisteredPlugin[];
let gone: string[];
/** The number of upcoming unregistrations that fail. */
let failures: number;
const servers: Server[] = [];

/** A plugin that serves its registration socket in the directory. */
async function plugin(name: string, type: string, socket = name): Promise<Server> {
  const server = new Server();
  server.addService(Registration.service, {
    GetInfo: (_: unknown, done: (err: null, response: object) => void) => {
      done(null, { type, name, endpoint: '', supported_versions: ['1.0.0'] });
    },
    NotifyRegistrationStatus: (
      { request }: { readonly request: RegistrationStatus },
      done: (err: null, response: object) => void,
    ) => {
      reported.push(request);
      done(null, {});
    },
  });
  servers.push(server);
  await new Promise<void>((resolve, reject) => {
    server.bindAsync(`unix://${directory}/${socket}.sock`, ServerCredentials.createInsecure(), (err) =>
      err === null ? resolve() : reject(err),
    );
  });
  return server;
}

async function withRegistry(body: () => Promise<void>): Promise<void> {
  const stop = new AbortController();
  const handler = {
    register: async (found: RegisteredPlugin) => {
      registered.push(found);
      return Promise.resolve();
    },
    unregister: async (name: string) => {
      if (failures-- > 0) throw new Error('the driver is in use');
      gone.push(name);
      return Promise.resolve();
    },
  };
  const running = new PluginRegistry(directory, { CSIPlugin: handler }, { clock, logger: silentLogger }).run(
    stop.signal,
  );
  try {
    await body();
  } finally {
    stop.abort();
    await running;
  }
}

beforeEach(() => {
  directory = temporaryDirectory('plugins-');
  [reported, registered, gone, failures] = [[], [], [], 0];
});
afterEach(async () => {
  for (const server of servers.splice(0)) server.forceShutdown();
});

test('a plugin is registered while its socket exists, whether it starts before or after the kubelet', async () => {
  await plugin('early', 'CSIPlugin');
  await withRegistry(async () => {
    await until('the first', () => reported.length === 1);
    const late = await plugin('late', 'CSIPlugin');
    await until('the second', () => reported.length === 2);
    expect(registered).toEqual(
      ['early', 'late'].map((name) => ({ name, endpoint: path.join(directory, `${name}.sock`), versions: ['1.0.0'] })),
    );
    expect(reported.every((status) => status.plugin_registered === true)).toBe(true);
    late.forceShutdown();
    await rm(path.join(directory, 'late.sock'), { force: true });
    await until('it is unregistered', () => gone.length === 1);
    expect(gone).toEqual(['late']);
  });
});

test('an unregistration that failed is tried again', async () => {
  const server = await plugin('stubborn', 'CSIPlugin');
  await withRegistry(async () => {
    await until('it is registered', () => reported.length === 1);
    failures = 2;
    server.forceShutdown();
    await rm(path.join(directory, 'stubborn.sock'), { force: true });
    await until('it is unregistered', () => gone.length === 1);
    expect(failures).toBe(-1);
  });
});

test('a rolled-back plugin update leaves the old plugin in use', async () => {
  await plugin('driver', 'CSIPlugin', 'old');
  await withRegistry(async () => {
    await until('the old one', () => reported.length === 1);
    const update = await plugin('driver', 'CSIPlugin', 'new');
    await until('the new one', () => reported.length === 2);
    update.forceShutdown();
    await rm(path.join(directory, 'new.sock'), { force: true });
    await until('the old one again', () => reported.length === 3);
    expect(registered.map(({ endpoint }) => path.basename(endpoint))).toEqual(['old.sock', 'new.sock', 'old.sock']);
    expect(gone).toEqual([]);
  });
});

test('a plugin that is removed during its restart is unregistered', async () => {
  await plugin('driver', 'CSIPlugin');
  await withRegistry(async () => {
    await until('it is registered', () => reported.length === 1);
    let calls = 0;
    const starting = createServer((connection) => {
      calls += 1;
      connection.destroy();
    });
    const socket = path.join(directory, 'driver.sock');
    await new Promise<void>((resolve) => starting.listen(path.join(directory, '.next'), resolve));
    await rename(path.join(directory, '.next'), socket);
    await until('it was called', () => calls > 0);
    await rm(socket);
    await until('it is unregistered', () => gone.length === 1);
    await new Promise((resolve) => starting.close(resolve));
  });
});

test('a restarted plugin is registered again, even if its new socket has the inode of the old one', async () => {
  await plugin('driver', 'CSIPlugin');
  await withRegistry(async () => {
    await until('it is registered', () => reported.length === 1);
    // Not every file system reuses an inode, so give the same socket another creation time.
    await utimes(path.join(directory, 'driver.sock'), 1, 1);
    await until('it is registered again', () => reported.length === 2);
    expect([registered.length, gone]).toEqual([2, []]);
  });
});

test('a plugin of an unknown type is notified of the error', async () => {
  await plugin('other', 'FlexPlugin');
  await withRegistry(async () => {
    await until('an answer', () => reported.length > 0);
    expect(reported[0]?.error).toContain('unsupported plugin type "FlexPlugin"');
    expect(registered).toEqual([]);
  });
});
