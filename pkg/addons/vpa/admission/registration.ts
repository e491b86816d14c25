import type { Runnable } from '../../../base/lifecycle.ts';
import { runServices } from '../../../base/lifecycle.ts';
import { WorkQueue } from '../../../base/workqueue.ts';
import { onRollback } from '../../../base/rollbacks.ts';
import type { ApiClient, ClientDependencies } from '../../../client/api-client.ts';
import { Informer } from '../../../client/informer.ts';
import type { Resource } from '../../../client/resource.ts';
import type { MutatingWebhookConfiguration } from '../../../generated/types/admissionregistration-v1.ts';

export const webhookConfigurations: Resource<MutatingWebhookConfiguration> = {
  group: 'admissionregistration.k8s.io',
  version: 'v1',
  plural: 'mutatingwebhookconfigurations',
  kind: 'MutatingWebhookConfiguration',
  namespaced: false,
};
export const configurationName = 'vpa-webhook-config';
const webhookName = 'vpa.k8s.io';

/**
 * Registers the webhook's CA bundle with the API server, at startup and whenever it is missing. The configuration
 * itself comes from the manifest, so that it is deleted with the rest. The bundle of another VPA that was installed
 * later is left alone.
 */
export class WebhookRegistration implements Runnable {
  readonly name = 'webhook registration';
  readonly #client: ApiClient;
  readonly #caBundle: string;
  readonly #configurations: Informer<MutatingWebhookConfiguration>;
  readonly #queue: WorkQueue;
  #wasRegistered = false;
  constructor(client: ApiClient, caPem: string, deps: ClientDependencies) {
    this.#client = client;
    this.#caBundle = Buffer.from(caPem).toString('base64');
    const fieldSelector = `metadata.name=${configurationName}`;
    this.#configurations = new Informer(client, webhookConfigurations, { fieldSelector }, deps);
    this.#queue = new WorkQueue({ name: this.name, clock: deps.clock, logger: deps.logger, workers: 1 });
  }

  /** Whether the API server calls this webhook for new pods. */
  get isOurs(): boolean {
    return this.#presentBundle() === this.#caBundle;
  }

  run(signal: AbortSignal): Promise<void> {
    this.#configurations.onChange(() => this.#queue.add(configurationName));
    // A rollback can restore the CA of a process that has ended.
    onRollback(() => {
      this.#wasRegistered = false;
      this.#queue.add(configurationName);
    }, signal);
    const registering: Runnable = {
      name: this.name,
      run: (stop) => this.#queue.run((_, inner) => this.#register(inner), stop),
    };
    return runServices([this.#configurations, registering], signal);
  }

  /** Returns undefined if the configuration does not exist, and an empty string if it has no CA bundle. */
  #presentBundle(): string | undefined {
    const webhook = this.#configurations.get(configurationName)?.webhooks?.find(({ name }) => name === webhookName);
    return webhook === undefined ? undefined : (webhook.clientConfig.caBundle ?? '');
  }

  async #register(signal: AbortSignal): Promise<void> {
    const present = this.#presentBundle();
    if (present === undefined || present === this.#caBundle || (this.#wasRegistered && present !== '')) return;
    await this.#client.patch(
      webhookConfigurations,
      { name: configurationName },
      { type: 'strategic', body: { webhooks: [{ name: webhookName, clientConfig: { caBundle: this.#caBundle } }] } },
      { signal },
    );
    this.#wasRegistered = true;
  }
}
