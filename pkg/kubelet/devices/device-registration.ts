import { readdir, rm } from 'node:fs/promises';
import path from 'node:path';
import { checkQualifiedName } from '../../api/names.ts';
import type { Clock } from '../../base/clock.ts';
import { errorMessage } from '../../base/errors.ts';
import type { Runnable, ServiceDependencies } from '../../base/lifecycle.ts';
import type { Logger } from '../../base/log.ts';
import type { RegisterRequest } from '../../generated/grpc/kubelet.ts';
import type { PluginHandler, RegisteredPlugin as Plugin } from '../plugins/plugin-registry.ts';
import { SocketServer } from '../plugins/socket-server.ts';
import type { DeviceOffers } from './device-offers.ts';
import { DevicePlugin, devicePluginVersion } from './device-plugin.ts';

const socketName = 'kubelet.sock';

function assertExtended(resource: string): void {
  const isExtended =
    resource.includes('/') &&
    !resource.includes('kubernetes.io/') &&
    !resource.startsWith('requests.') &&
    checkQualifiedName(`requests.${resource}`).length === 0;
  if (!isExtended) throw new Error(`the ResourceName "${resource}" is invalid`);
}

/**
 * Registers device plugins, which either call the kubelet's socket in the device plugin directory or are discovered in
 * the plugin registry directory.
 */
export class DeviceRegistration implements Runnable, PluginHandler {
  readonly name = 'device plugins';
  readonly #directory: string;
  readonly #offers: DeviceOffers;
  readonly #clock: Clock;
  readonly #logger: Logger;
  /** Plugins that were discovered by their socket, by resource. */
  readonly #found = new Map<string, DevicePlugin>();
  constructor(directory: string, offers: DeviceOffers, deps: ServiceDependencies) {
    this.#directory = directory;
    this.#offers = offers;
    this.#clock = deps.clock;
    this.#logger = deps.logger;
  }

  async run(signal: AbortSignal): Promise<void> {
    // Plugins watch their sockets and re-register when the socket is removed.
    for (const entry of await readdir(this.#directory, { withFileTypes: true }).catch(() => []))
      if (entry.isSocket()) await rm(path.join(this.#directory, entry.name), { force: true });
    const calls = { Register: async (request: RegisterRequest) => this.#respond(request) };
    await new SocketServer(
      path.join(this.#directory, socketName),
      { name: `${devicePluginVersion}.Registration`, calls },
      { clock: this.#clock },
    ).run(signal);
    this.#offers.close();
  }

  async #respond({ version = '', endpoint = '', resource_name: resource = '' }: RegisterRequest): Promise<object> {
    try {
      if (version !== devicePluginVersion)
        throw new Error(
          `requested API version "${version}" is not supported by kubelet. Supported version is ["${devicePluginVersion}"]`,
        );
      assertExtended(resource);
      await this.#connect(resource, path.join(this.#directory, endpoint));
      return {};
    } catch (err) {
      this.#logger.warn({ resource, cause: errorMessage(err) }, 'rejected device plugin registration');
      throw err;
    }
  }

  async #connect(resource: string, endpoint: string): Promise<DevicePlugin> {
    const plugin = new DevicePlugin(endpoint, this.#clock);
    try {
      this.#offers.connect(resource, plugin, await plugin.options());
    } catch (err) {
      plugin.close();
      throw new Error(`failed to get device plugin options: ${errorMessage(err)}`, { cause: err });
    }
    this.#logger.info({ resource }, 'device plugin connected');
    void this.#follow(resource, plugin);
    return plugin;
  }

  async #follow(resource: string, plugin: DevicePlugin): Promise<void> {
    const cause = await plugin
      .watch((devices) => this.#offers.report(resource, plugin, devices))
      .then(() => 'the ListAndWatch stream ended', errorMessage);
    this.#logger.info({ resource, cause }, 'device plugin disconnected');
    this.#offers.disconnect(resource, plugin);
  }

  async register({ name, endpoint, versions }: Plugin): Promise<void> {
    if (!versions.includes(devicePluginVersion))
      throw new Error(
        `manager version, ${devicePluginVersion}, is not among plugin supported versions [${versions.join(' ')}]`,
      );
    assertExtended(name);
    this.#found.set(name, await this.#connect(name, endpoint));
  }
  async unregister(name: string): Promise<void> {
    const plugin = this.#found.get(name);
    if (plugin !== undefined) this.#offers.disconnect(name, plugin);
    this.#found.delete(name);
    return Promise.resolve();
  }
}
