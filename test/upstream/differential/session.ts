import { at } from '../../../pkg/api/behavior.ts';
import { canonicalJson } from '../../../pkg/api/hash.ts';
import { sleep, SystemClock } from '../../../pkg/base/clock.ts';
import { type JsonObject, type JsonValue } from '../../../pkg/base/json.ts';
import { jsonText } from '../../../pkg/base/json-text.ts';
import { randomName, SystemRandom } from '../../../pkg/base/random.ts';
import { firstVersion, storedVersion, timeOffsets, withPlaceholders, withValues } from './chosen-values.ts';
import type { Client } from './client.ts';
import { withoutNoise } from './noise.ts';
import { caseName, isDryRun, isWrite, mergePatch, type Answer, type Step } from './step.ts';
import type { Webhook } from './webhook.ts';

const clock = new SystemClock();
const pollIntervalMs = 100;
const pollsMax = 100;
/** No server has chosen a time before this one. */
const runStartMs = performance.timeOrigin - 1000;

export function newCaseName(): string {
  return `n${randomName(new SystemRandom(), caseName.length - 1)}`;
}

/** Go's way to write JSON would escape the angle brackets of this placeholder. */
function bodyText(body: JsonValue): string {
  return jsonText(body).replaceAll(
    `"resourceVersion":${jsonText(storedVersion)}`,
    `"resourceVersion":"${storedVersion}"`,
  );
}

/** Sends the steps of one case to one server. It fills in the placeholders of requests, and puts them into answers. */
export class Session {
  readonly client: Client;
  readonly name: string;
  readonly #webhook: Webhook;
  readonly #values = new Map<string, string>();
  readonly #created = new Set<string>();
  /** The resourceVersion of the last object that was returned. That of a list also depends on other cases. */
  #objectVersion: string | undefined;
  /** The last object of each kind that was returned. */
  readonly #lastAnswers = new Map<string, Answer>();
  constructor(client: Client, webhook: Webhook, name: string) {
    this.client = client;
    this.#webhook = webhook;
    this.name = name;
  }

  async send(step: Step): Promise<Answer> {
    const sent = { ...step, path: this.#filled(step.path), as: step.as?.map((name) => this.#filled(name)) };
    const body = step.body === undefined ? '' : this.#filled(bodyText(step.body));
    let response = await this.client.send(sent, body);
    for (let polls = 0; step.until !== undefined && response.status !== step.until && polls < pollsMax; polls++) {
      await sleep(clock, pollIntervalMs);
      response = await this.client.send(sent, body);
    }
    const { status } = response;
    const { text, values } = withPlaceholders(this.#webhook.hideAddress(response.text).replaceAll(this.name, caseName));
    const answer = { status, text, offsetsSeconds: timeOffsets(response.text, runStartMs, clock.nowMs()) };
    if (status >= 300 || isDryRun(step)) return answer;
    const version = values.get(storedVersion);
    const isWritten = version !== this.#objectVersion;
    if (version !== undefined && !/"kind":"(\w*List|Table)"/.test(text)) this.#objectVersion = version;
    for (const [placeholder, value] of values) this.#values.set(placeholder, value);
    if (version !== undefined && !this.#values.has(firstVersion)) this.#values.set(firstVersion, version);
    if (status === 201 && version !== undefined) this.#noteCreation(sent, response);
    const kind = /"kind":"\w+"/.exec(text)?.[0] ?? '';
    const previous = this.#lastAnswers.get(kind);
    this.#lastAnswers.set(kind, answer);
    // The version of a list also changes with the objects of other cases.
    if (!isWrite(step) || version === undefined || step.path.includes('Selector=')) return answer;
    const bodyOf = (each: Answer): string => canonicalJson(withoutNoise(step, each)['body']);
    return { ...answer, isWritten, isUnchanged: previous !== undefined && bodyOf(previous) === bodyOf(answer) };
  }

  /** Deletes what the case created, because an object can affect later cases. */
  async cleanUp(): Promise<void> {
    const body = { gracePeriodSeconds: 0, propagationPolicy: 'Background' };
    for (const path of [...this.#created].reverse()) {
      const { text } = await this.client.send({ method: 'DELETE', path, body });
      if (text.includes('"finalizers"') && !path.includes('customresourcedefinitions'))
        await this.client.send(mergePatch(path, { metadata: { finalizers: null } }));
    }
  }

  #filled(text: string): string {
    return withValues(this.#webhook.showAddress(text), this.#values).replaceAll(caseName, this.name);
  }

  #noteCreation({ method, path }: Step, { text }: Answer): void {
    const [url = ''] = path.split('?');
    const name = String(at(JSON.parse(text) as JsonObject, 'metadata', 'name'));
    this.#created.add(method === 'POST' ? `${url}/${encodeURIComponent(name)}` : url);
  }
}
