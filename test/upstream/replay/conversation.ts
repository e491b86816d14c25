import { sleep, type Clock } from '../../../pkg/base/clock.ts';
import { errorMessage } from '../../../pkg/base/errors.ts';
import type { JsonObject, JsonValue } from '../../../pkg/base/json.ts';
import { randomName, type Random } from '../../../pkg/base/random.ts';
import { sameJson } from '../../../pkg/base/same-json.ts';
import { answerOf, eventsAnswer, refusalOf, type AnswerOptions } from './answer.ts';
import { headOf, type ApiConnection, type ApiRequest, type Reply } from './api-connection.ts';
import { Comparison } from './compare.ts';
import { CreatedObjects } from './created-objects.ts';
import { valueAt } from './json-pointer.ts';
import { Placeholders } from './placeholders.ts';
import type { Answer, RequestStep, Scenario, Step, Wait, Watch, WatchStep } from './recording.ts';
import { scenarioResult, stepResult, type ScenarioResult, type StepResult } from './results.ts';
import { fillText, fillValue } from './variables.ts';
import { WatchReader } from './watch.ts';

export const suffixLength = 6;
const controllersTimeoutMs = { serviceAccount: 2_000, rootCertificate: 5_000 };
const watchTimeoutMs = { connection: 120_000, events: 30_000, close: 30_000, refusal: 2_000 };
const settleMs = 150;
const pollMs = 50;
const repeatMs = 100;
const textLengthMax = 500;

/** One scenario in a namespace of its own. */
export class Conversation {
  /** The server's responses, for a new recording. */
  readonly answers = new Map<Step, Answer>();
  readonly #scenario: Scenario;
  readonly #connection: ApiConnection;
  readonly #clock: Clock;
  readonly #variables: Map<string, string>;
  readonly #namespace: string | undefined;
  readonly #options: AnswerOptions;
  readonly #comparison = new Comparison();
  readonly #created: CreatedObjects;
  readonly #results: StepResult[] = [];

  constructor(scenario: Scenario, connection: ApiConnection, clock: Clock, random: Random) {
    const suffix = randomName(random, suffixLength);
    this.#scenario = scenario;
    this.#connection = connection;
    this.#clock = clock;
    this.#namespace = scenario.namespace === false ? undefined : `o-${suffix}`;
    this.#variables = new Map([['rand', suffix]]);
    if (this.#namespace !== undefined) this.#variables.set('ns', this.#namespace);
    this.#options = {
      placeholders: new Placeholders(scenario, this.#variables),
      managedFields: scenario.managedFields === true,
      ignore: scenario.ignore ?? [],
    };
    this.#created = new CreatedObjects(connection, this.#namespace);
  }

  async run(): Promise<ScenarioResult> {
    let error: string | undefined;
    try {
      if (this.#namespace !== undefined) await this.#createNamespace(this.#namespace);
      for (const step of this.#scenario.steps) await this.#tryStep(step);
    } catch (thrown) {
      error = errorMessage(thrown);
    }
    await this.#created.remove();
    return scenarioResult(this.#scenario, this.#results, error);
  }

  async #createNamespace(name: string): Promise<void> {
    const labels = this.#scenario.namespaceLabels;
    const namespace = { apiVersion: 'v1', kind: 'Namespace', metadata: { name, ...(labels && { labels }) } };
    const { status, text } = await this.#asAdmin('POST', '/api/v1/namespaces', namespace);
    if (status !== 201)
      throw new Error(`cannot create the namespace ${name}: ${status} ${text.slice(0, textLengthMax)}`);
    const accounts = `/api/v1/namespaces/${name}/serviceaccounts`;
    // Without controllers, the default service account is missing and no pod could be created.
    if (!(await this.#appears(`${accounts}/default`, controllersTimeoutMs.serviceAccount)))
      await this.#asAdmin('POST', accounts, { metadata: { name: 'default' } });
    if (this.#scenario.needs?.includes('controllers') === true)
      await this.#appears(
        `/api/v1/namespaces/${name}/configmaps/kube-root-ca.crt`,
        controllersTimeoutMs.rootCertificate,
      );
  }

  #asAdmin(method: string, target: string, body?: JsonObject): Promise<Reply> {
    return this.#connection.send({ as: 'admin', method, path: target, body: body && JSON.stringify(body) });
  }

  async #appears(target: string, timeoutMs: number): Promise<boolean> {
    const deadlineMs = this.#clock.monotonicMs() + timeoutMs;
    while ((await this.#asAdmin('GET', target)).status !== 200) {
      if (this.#clock.monotonicMs() > deadlineMs) return false;
      await sleep(this.#clock, pollMs);
    }
    return true;
  }

  /** A step without a response counts as a difference, and the next step still runs. */
  async #tryStep(step: Step): Promise<void> {
    try {
      await this.#step(step);
    } catch (thrown) {
      this.#results.push(stepResult(step.id, whatOf(step), [['', 'a response', errorMessage(thrown)]]));
    }
  }

  async #step(step: Step): Promise<void> {
    if ('sleepMs' in step) {
      await sleep(this.#clock, step.sleepMs);
      return;
    }
    const answer = 'watch' in step ? await this.#watch(step) : await this.#request(step);
    if (step.unchecked === true) return;
    this.answers.set(step, answer);
    this.#results.push(stepResult(step.id, whatOf(step), this.#comparison.differences(step.expect ?? {}, answer)));
  }

  #filled({ as, path, headers }: RequestStep | Watch): Pick<ApiRequest, 'as' | 'path' | 'headers'> {
    return {
      as: fillText(as ?? 'admin', this.#variables),
      path: fillText(path, this.#variables),
      headers: fillValue(headers ?? {}, this.#variables) as Readonly<Record<string, string | null>>,
    };
  }

  #capture(pointers: RequestStep['capture'], answer: JsonValue | undefined): void {
    for (const [name, pointer] of Object.entries(pointers ?? {})) {
      const value = valueAt(answer, pointer);
      if (value !== undefined) this.#variables.set(name, typeof value === 'string' ? value : JSON.stringify(value));
    }
  }

  async #request(step: RequestStep): Promise<Answer> {
    const { method, body, bodyText, wait, timeoutMs } = step;
    const json = body === undefined ? undefined : JSON.stringify(fillValue(body, this.#variables));
    const request: ApiRequest = {
      ...this.#filled(step),
      method,
      timeoutMs,
      body: bodyText === undefined ? json : fillText(bodyText, this.#variables),
    };
    const deadlineMs = this.#clock.monotonicMs() + (wait?.timeoutMs ?? 0);
    for (;;) {
      const reply = await this.#connection.send(request);
      this.#created.note(method, request.path, reply);
      const holds = wait === undefined || this.#holds(wait, reply);
      if (holds || this.#clock.monotonicMs() > deadlineMs) {
        this.#capture(step.capture, reply.body);
        return { ...answerOf(step, reply, this.#options), ...(!holds && { timedOut: true }) };
      }
      await sleep(this.#clock, wait.intervalMs ?? repeatMs);
    }
  }

  #holds({ status, pointer, equals, length, exists }: Wait, reply: Reply): boolean {
    if (status !== undefined && reply.status !== status) return false;
    if (pointer === undefined) return status !== undefined;
    const value = valueAt(reply.body, pointer);
    if (equals !== undefined) return sameJson(value, fillValue(equals, this.#variables));
    if (length !== undefined) return Array.isArray(value) && value.length === length;
    return exists === false ? value === undefined : value !== undefined && value !== null;
  }

  /** Opens the watch, runs the inner steps and collects all events, including unexpected ones. */
  async #watch({ watch, steps }: WatchStep): Promise<Answer> {
    const response = await this.#connection.open({
      ...this.#filled(watch),
      method: 'GET',
      timeoutMs: watchTimeoutMs.connection,
    });
    const reader = new WatchReader(response, watch, this.#clock);
    const head = headOf(response);
    try {
      if (head.status !== 200) {
        await reader.untilClosed(watchTimeoutMs.refusal);
        return refusalOf(head, reader.text, this.#options);
      }
      await reader.untilCount(watch.initial ?? 0, watchTimeoutMs.events);
      for (const step of steps ?? []) {
        await this.#step(step);
        if (watch.paceMs !== undefined) await sleep(this.#clock, watch.paceMs);
      }
      if (watch.untilClose === true) await reader.untilClosed(watch.timeoutMs ?? watchTimeoutMs.close);
      else {
        await reader.untilCount(watch.count ?? 0, watch.timeoutMs ?? watchTimeoutMs.events);
        await sleep(this.#clock, watch.settleMs ?? settleMs);
      }
      this.#capture(watch.capture, { events: reader.events });
      return eventsAnswer(watch, head, reader.events, reader.closed, this.#options);
    } finally {
      reader.stop();
    }
  }
}

function whatOf(step: Step): string {
  if ('sleepMs' in step) return 'sleep';
  return 'watch' in step ? `WATCH ${step.watch.path}` : `${step.method} ${step.path}`;
}
