import { createHash } from 'node:crypto';
import { mkdir, readdir, rename, rm, symlink, writeFile } from 'node:fs/promises';
import path from 'node:path';
import { sleep } from '../../../base/clock.ts';
import { errorMessage } from '../../../base/errors.ts';
import type { ServiceDependencies } from '../../../base/lifecycle.ts';
import type { ProxyModel, Server, ServicePortKey } from '../model.ts';
import { backendsOf, render, type Rendered, type RenderOptions } from './render.ts';
import { assignSlots, slotCommands, type Slot } from './server-slots.ts';

/** The directory of a configuration is named by its hash and its time. Other directories are the user's. */
const configurationName = /^[0-9a-f]{12}-[0-9a-z.]+$/;

/** Sends one line to an HAProxy socket and returns the response. Rejects if nothing is listening. */
export type RuntimeApi = (socket: string, command: string) => Promise<string>;

export interface ProxyOptions extends Pick<RenderOptions, 'ipv6' | 'accessLog' | 'healthPort'> {
  /** Shared with the proxy's container, which starts with `current/haproxy.cfg` below it. */
  readonly directory: string;
}

export interface ProxyDependencies extends ServiceDependencies {
  readonly runtimeApi: RuntimeApi;
  /** Returns HAProxy's message if it rejects the file. */
  readonly checkConfig: (file: string) => Promise<string | undefined>;
}

export function modelVersion(model: ProxyModel): string {
  return createHash('sha256').update(JSON.stringify(model)).digest('hex').slice(0, 12);
}

const loadDeadlineMs = 10_000;
const retryAfterMs = 20;
/** HAProxy reads at most 16 KiB at once. */
const commandsMax = 50;

/**
 * One HAProxy in master-worker mode. `apply` updates endpoints in the running process. Any other change needs a reload,
 * after which the old process finishes its requests. The files always describe the current state, so a restarted proxy
 * needs no help.
 */
export class Proxy {
  readonly #options: ProxyOptions;
  readonly #deps: ProxyDependencies;
  #slots = new Map<string, readonly Slot[]>();
  #loaded: { readonly version: string; readonly id: string } | undefined;
  constructor(options: ProxyOptions, deps: ProxyDependencies) {
    this.#options = options;
    this.#deps = deps;
  }

  /** Whether a configuration is in effect. */
  get ready(): boolean {
    return this.#loaded !== undefined;
  }

  /**
   * Resolves when the proxy uses this model. Rejects if the proxy rejects it, in which case the previous one stays in
   * effect.
   */
  async apply(
    model: ProxyModel,
    serversOf: (service: ServicePortKey) => readonly Server[],
    signal?: AbortSignal,
  ): Promise<'unchanged' | 'endpoints' | 'reloaded'> {
    const slots = new Map<string, readonly Slot[]>();
    const commands: string[] = [];
    let grown = false;
    for (const [name, { service }] of backendsOf(model)) {
      const before = this.#slots.get(name) ?? [];
      const after = service === undefined ? [] : assignSlots(before, serversOf(service));
      slots.set(name, after);
      grown ||= after.length > before.length;
      if (this.#slots.has(name)) commands.push(...slotCommands(name, before, after));
    }
    const version = modelVersion(model);
    if (this.#loaded?.version === version && !grown) {
      if (commands.length === 0) return 'unchanged';
      if (await this.#change(model, slots, commands, this.#loaded.id)) return 'endpoints';
    }
    // The current process serves until the new one has started, and a process that is stopping accepts no changes.
    if (this.#loaded !== undefined) await this.#send(commands).catch(() => '');
    const id = `${version}-${this.#deps.clock.nowMs().toString(36)}`;
    await this.#load(this.#render(model, slots, id), id, signal);
    this.#slots = slots;
    this.#loaded = { version, id };
    return 'reloaded';
  }

  /** Returns HAProxy's message if it would reject this model. The running proxy is not affected. */
  async check(model: ProxyModel): Promise<string | undefined> {
    const id = `${modelVersion(model)}-check`;
    const directory = path.join(this.#options.directory, id);
    // HAProxy reads the options of a backend's servers only if it has one.
    const withService = [...backendsOf(model)].filter(([, { service }]) => service !== undefined);
    const slots = new Map(withService.map(([name]) => [name, [{ name: 'unused', server: undefined }]]));
    try {
      await writeFiles(directory, this.#render(model, slots, id));
      return await this.#deps.checkConfig(path.join(directory, 'haproxy.cfg'));
    } finally {
      await rm(directory, { recursive: true, force: true });
    }
  }

  #render(model: ProxyModel, slots: ReadonlyMap<string, readonly Slot[]>, id: string): Rendered {
    const { directory, ...options } = this.#options;
    return render(model, {
      ...options,
      directory: path.join(directory, id),
      socketDirectory: directory,
      slotsOf: (name) => slots.get(name) ?? [],
    });
  }

  /** Returns false if the running proxy cannot apply the change. */
  async #change(
    model: ProxyModel,
    slots: Map<string, readonly Slot[]>,
    commands: readonly string[],
    id: string,
  ): Promise<boolean> {
    try {
      const response = await this.#send(commands);
      if (/^(?:No such|Invalid|Unknown|Require|Permission|Proxy is)/m.test(response)) {
        this.#deps.logger.warn({ answer: response.trim() }, 'the proxy rejected the new endpoints; reloading');
        return false;
      }
    } catch (err) {
      this.#deps.logger.warn({ cause: errorMessage(err) }, 'the proxy is not responding; reloading');
      return false;
    }
    this.#slots = slots;
    const text = this.#render(model, slots, id).files['haproxy.cfg'] ?? '';
    await replaceFile(path.join(this.#options.directory, id, 'haproxy.cfg'), text);
    return true;
  }

  async #send(commands: readonly string[]): Promise<string> {
    let responses = '';
    for (let at = 0; at < commands.length; at += commandsMax)
      responses += await this.#request('admin.sock', commands.slice(at, at + commandsMax).join('; '));
    return responses;
  }

  async #load(rendered: Rendered, id: string, signal: AbortSignal | undefined): Promise<void> {
    const { directory } = this.#options;
    await writeFiles(path.join(directory, id), rendered);
    const former = this.#loaded?.id;
    await this.#point(id);
    try {
      await this.#reload(id, signal);
    } catch (err) {
      // Restore the last valid configuration, in case the proxy restarts.
      if (former !== undefined) {
        await this.#point(former);
        await rm(path.join(directory, id), { recursive: true, force: true });
      }
      throw err;
    }
    for (const entry of await readdir(directory, { withFileTypes: true }))
      if (entry.isDirectory() && entry.name !== id && configurationName.test(entry.name))
        await rm(path.join(directory, entry.name), { recursive: true, force: true });
  }

  async #point(id: string): Promise<void> {
    const link = path.join(this.#options.directory, 'current');
    await rm(`${link}.new`, { force: true });
    await symlink(id, `${link}.new`);
    await rename(`${link}.new`, link);
  }

  /**
   * The master process counts its reloads. It may miss a request while it starts or reloads, so the request is repeated
   * until the count changes. A master that has just started has already read the new files.
   */
  async #reload(id: string, signal: AbortSignal | undefined): Promise<void> {
    const { clock } = this.#deps;
    const endMs = clock.monotonicMs() + loadDeadlineMs;
    let requestedAt: string | undefined;
    for (;;) {
      const running = await this.#request('admin.sock', 'show info').catch(() => '');
      if (running.includes(`description: ${id}\n`)) return;
      const state = /master\s+(\d+) \[failed: (\d+)\]/.exec(
        await this.#request('master.sock', 'show proc').catch(() => ''),
      );
      const [, reloads, failed] = state ?? [];
      if (reloads !== undefined && (requestedAt === undefined || requestedAt === reloads)) {
        const isFirst = requestedAt === undefined;
        requestedAt = reloads;
        await this.#request('master.sock', 'reload').catch(() => '');
        if (isFirst) continue;
      } else if ((reloads !== undefined && failed !== '0') || clock.monotonicMs() > endMs)
        throw new Error('the proxy rejected its configuration; see its container log');
      await sleep(clock, retryAfterMs, signal === undefined ? {} : { signal });
    }
  }

  #request(socket: 'admin.sock' | 'master.sock', command: string): Promise<string> {
    return this.#deps.runtimeApi(path.join(this.#options.directory, socket), command);
  }
}

async function writeFiles(directory: string, { files }: Rendered): Promise<void> {
  await mkdir(directory, { recursive: true, mode: 0o700 });
  for (const [name, text] of Object.entries(files)) await writeFile(path.join(directory, name), text, { mode: 0o600 });
}

async function replaceFile(file: string, text: string): Promise<void> {
  await writeFile(`${file}.new`, text, { mode: 0o600 });
  await rename(`${file}.new`, file);
}
