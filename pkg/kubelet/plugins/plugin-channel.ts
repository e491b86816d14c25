import type { Clock } from '../../base/clock.ts';
import { linkSignal } from '../../base/signals.ts';
import { type CallOptions, CriChannel } from '../../cri/client/cri-channel.ts';
import { kubeletDescriptor } from '../../generated/grpc/kubelet.ts';

/** A client for one gRPC service of a plugin, such as `v1beta1` `DevicePlugin`. Rejects with CriError. */
export class PluginChannel {
  readonly #channel: CriChannel;
  readonly #service: string;
  readonly #clock: Clock;
  constructor(
    endpoint: string,
    service: { readonly package: string; readonly name: string; readonly descriptor?: object },
    clock: Clock,
  ) {
    const { package: pack, descriptor = kubeletDescriptor } = service;
    this.#channel = new CriChannel(endpoint, clock, { descriptor, package: pack });
    this.#service = service.name;
    this.#clock = clock;
  }

  /** The timeout is enforced here because gRPC deadlines use the system clock. */
  async call<Response>(
    method: string,
    request: object,
    timeoutMs: number,
    options: CallOptions = {},
  ): Promise<Response> {
    const link = linkSignal(options.signal);
    let isLate = false;
    const timer = this.#clock.after(timeoutMs, () => {
      isLate = true;
      link.abort();
    });
    try {
      return await this.#channel.call<Response>(this.#service, method, request, Infinity, { signal: link.signal });
    } catch (err) {
      if (isLate) throw new Error(`${method} timed out after ${timeoutMs / 1000} s`, { cause: err });
      throw err;
    } finally {
      timer.cancel();
      link.unlink();
    }
  }

  async receive<Message>(method: string, onMessage: (message: Message) => void, options?: CallOptions): Promise<void> {
    await this.#channel.receive(this.#service, method, onMessage, options);
  }

  close(): void {
    this.#channel.close();
  }
}
