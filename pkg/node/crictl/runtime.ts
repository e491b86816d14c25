import { existsSync, readFileSync } from 'node:fs';
import { readYaml } from '../../api/yaml/read-yaml.ts';
import { type Clock, SystemClock } from '../../base/clock.ts';
import { OptionError, type Options } from '../../base/options.ts';
import { CriChannel, criServices } from '../../cri/client/cri-channel.ts';

const defaultEndpoint = 'unix:///run/containerd/containerd.sock';
const slowMs = 30 * 60_000;
const slowCalls = new Set(['PullImage', 'StopContainer', 'StopPodSandbox', 'ExecSync']);

/** Calls container runtime methods by name. Responses include every field, with 64-bit numbers as strings. */
export class RuntimeConnection {
  readonly endpoint: string;
  readonly clock: Clock = new SystemClock();
  readonly #channel: CriChannel;
  readonly #timeoutMs: number;
  constructor(options: Options) {
    this.endpoint = findEndpoint(options);
    this.#timeoutMs = options.durationMs('timeout') || slowMs;
    const image = options.optional('image-endpoint');
    if (image !== undefined && image !== this.endpoint)
      throw new OptionError('--image-endpoint: a separate image socket is not supported');
    this.#channel = new CriChannel(this.endpoint, this.clock, {
      ...criServices,
      readAs: { longs: String, defaults: true },
    });
  }

  call<T>(method: string, request: object = {}): Promise<T> {
    const service = /Image/.test(method) ? 'ImageService' : 'RuntimeService';
    return this.#channel.call<T>(service, method, request, slowCalls.has(method) ? slowMs : this.#timeoutMs);
  }

  close(): void {
    this.#channel.close();
  }
}

/**
 * Returns the first that is set: the flag, the environment variable, the configuration file, or containerd's default
 * socket.
 */
function findEndpoint(options: Options): string {
  const given = options.optional('runtime-endpoint') ?? process.env['CONTAINER_RUNTIME_ENDPOINT'];
  if (given !== undefined && given !== '') return given;
  const file = options.string('config');
  if (!existsSync(file)) return defaultEndpoint;
  const settings: unknown = readYaml(readFileSync(file));
  const configured = (settings as Readonly<Record<string, unknown>> | null)?.['runtime-endpoint'];
  return typeof configured === 'string' && configured !== '' ? configured : defaultEndpoint;
}
