import { mkdtempSync } from 'node:fs';
import path from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { canConnect } from '../../../base/http/can-connect.ts';
import type { ControlPlane } from '../../../libraries/embedded/control-plane.ts';
import type { ExecRule } from '../../../libraries/embedded/fake-nodes/fake-exec.ts';
import { processIdentity } from '../../../libraries/embedded/identity.ts';
import { CheckError, type CheckOptions } from '../check-options.ts';
import type { ExitContext } from '../report/finding.ts';
import type { Installation } from '../setup/install.ts';
import { kubectl } from '../setup/kubectl.ts';
import type { Step } from '../setup/steps.ts';
import { captureObjects, type State } from '../state/capture.ts';
import type { IgnoreRules } from '../state/fields.ts';
import { Activity, type Write } from './activity.ts';
import { stepMark } from './operator-log.ts';
import { freePort, OperatorProcess, type OperatorSetup, type ProcessExit } from './operator-process.ts';
import { startRunCluster } from './run-cluster.ts';

/** Everything that the runs of one check share. */
export interface Scenario {
  readonly options: CheckOptions;
  readonly installation: Installation;
  readonly steps: readonly Step[];
  readonly ignored: IgnoreRules;
  readonly execRules: readonly ExecRule[];
  /** A temporary directory. */
  readonly directory: string;
  readonly signal: AbortSignal;
}

export interface Exit extends ProcessExit {
  readonly step: number;
  readonly context: ExitContext;
}

export interface Wait {
  /** Stop when nothing has changed for this long. */
  readonly quietMs: number;
  /** Stop earlier if this holds after `minQuietMs` without a change. It is evaluated once per state. */
  readonly done?: () => boolean | Promise<boolean>;
  readonly minQuietMs?: number;
  /** Stop after this long even if objects keep changing, and do not look for write loops. */
  readonly limitMs?: number;
}

const tickMs = 50;
/** The weight of a tick in which the operator or this process was busy. A loaded host makes a run slower, not wrong. */
const busyWeight = 0.1;
const connectTimeoutMs = 120_000;
const stepTimeoutMs = 600_000;
/** The number of writes to one object that count as a loop immediately, and after a long time without rest. */
const fastLoopWrites = 200;
const slowLoopWrites = 6;

const webhookPortFor = async ({ command, webhookPort }: CheckOptions): Promise<number> =>
  command.some((arg) => arg.includes('{webhook-port}')) ? freePort() : webhookPort;

async function operatorSetup(scenario: Scenario, { url }: ControlPlane, webhookPort: number): Promise<OperatorSetup> {
  return {
    command: scenario.options.command,
    directory: mkdtempSync(path.join(scenario.directory, 'run-')),
    url,
    token: scenario.installation.token,
    webhookPort,
    identity: await processIdentity(),
  };
}

/** One control plane and one operator. */
export class Session {
  readonly controlPlane: ControlPlane;
  readonly activity: Activity;
  readonly operator: OperatorProcess;
  readonly exits: Exit[] = [];
  /** The context of any exit from now on. */
  exitContext: ExitContext;
  #scenario: Scenario;
  readonly #webhooks: { port: number };
  #isDown = false;
  #servesWebhooks = false;
  private constructor(
    scenario: Scenario,
    controlPlane: ControlPlane,
    operator: OperatorProcess,
    webhooks: { port: number },
  ) {
    this.#scenario = scenario;
    this.controlPlane = controlPlane;
    this.operator = operator;
    this.#webhooks = webhooks;
    this.exitContext = scenario.installation.isOld ? 'old-release' : 'no-fault';
    this.activity = new Activity(scenario.installation.user, scenario.ignored);
    controlPlane.faults.onRequest((request, result) => this.activity.observe(request, result));
  }

  static async start(scenario: Scenario): Promise<Session> {
    const { options, installation } = scenario;
    const webhooks = { port: await webhookPortFor(options) };
    const controlPlane = await startRunCluster(installation.snapshot, options.nodes, {
      installed: options.webhookPort,
      actual: () => webhooks.port,
    });
    const operator = await OperatorProcess.create(await operatorSetup(scenario, controlPlane, webhooks.port), {
      beforeStart: () => session.#beforeOperatorStart(),
      onExit: (exit) => session.#noteExit(exit),
    });
    const session: Session = new Session(scenario, controlPlane, operator, webhooks);
    return session;
  }

  get scenario(): Scenario {
    return this.#scenario;
  }

  /** Makes the following starts run another release of the stopped operator, with the same credentials. */
  async switchTo(scenario: Scenario): Promise<void> {
    const { token } = this.#scenario.installation;
    this.#scenario = { ...scenario, installation: { ...scenario.installation, token } };
    this.#webhooks.port = await webhookPortFor(scenario.options);
    await this.operator.configure(await operatorSetup(this.#scenario, this.controlPlane, this.#webhooks.port));
    this.exitContext = 'no-fault';
    this.activity.failed.clear();
    this.operator.mark('upgrade');
  }

  #noteExit(exit: ProcessExit): void {
    const { step, denied } = this.activity;
    const context = this.exitContext === 'no-fault' && denied.size > 0 ? 'denied-request' : this.exitContext;
    this.exits.push({ ...exit, step, context });
  }

  /** Deletes the previous process's Leases, so that the new one does not wait for its leader election. */
  async #beforeOperatorStart(): Promise<void> {
    const leases = [...this.activity.leases.values()];
    this.activity.leases.clear();
    this.activity.restarted();
    this.#servesWebhooks = false;
    if (leases.length > 0) await kubectl(this.controlPlane, ['delete', '--wait=false', '-f', '-'], leases);
  }

  /** Kills the operator synchronously, and starts it again. */
  restartOperator(): Promise<void> {
    void this.operator.kill();
    this.activity.restarted();
    this.#isDown = false;
    return this.operator.start();
  }

  stopOperator(): Promise<void> {
    this.#isDown = true;
    return this.operator.kill();
  }

  /** Applies a step. Returns kubectl's error if it fails. */
  async apply(index: number): Promise<string | undefined> {
    const { steps, installation, execRules } = this.#scenario;
    const { name = '', objects = [], deletes = false } = steps[index] ?? {};
    this.activity.step = index;
    this.operator.mark(stepMark(name));
    // The first matching rule of the file applies, and other commands succeed.
    this.controlPlane.exec.clear();
    for (const rule of [{}, ...execRules.toReversed()]) this.controlPlane.exec.respond(rule);
    if (objects.length === 0) return undefined;
    if (installation.hasWebhooks && !this.#isDown && !this.#servesWebhooks) await this.#waitForWebhooks();
    const args = deletes ? ['delete', '--wait=false'] : ['apply'];
    const { ok, stderr } = await kubectl(this.controlPlane, [...args, '-f', '-'], objects);
    return ok ? undefined : stderr;
  }

  async #waitForWebhooks(): Promise<void> {
    const { port } = this.#webhooks;
    for (let waitedMs = 0; !(await canConnect({ host: '127.0.0.1', port })); waitedMs += await this.#tick())
      if (waitedMs > this.#scenario.options.confirmMs)
        throw new CheckError(
          `the operator does not serve its webhooks on 127.0.0.1:${port}; set --webhook-port, or leave them out with --skip-install '*WebhookConfiguration' if another program serves them`,
        );
    this.#servesWebhooks = true;
  }

  capture(): State {
    const commands = this.controlPlane.exec.calls.map(
      ({ namespace, command }) => `${command.join(' ')} (in ${namespace})`,
    );
    return {
      objects: captureObjects(this.controlPlane.snapshot(), this.#scenario.ignored),
      commands: [...new Set(commands)],
    };
  }

  /** Sleeps for a tick, and returns the time that counts as idle. */
  async #tick(): Promise<number> {
    const startMs = performance.now();
    await delay(tickMs, undefined, { signal: this.#scenario.signal });
    const isLate = performance.now() - startMs > 2 * tickMs;
    return isLate || this.activity.inFlight > 0 || this.operator.isBusy ? tickMs * busyWeight : tickMs;
  }

  /** Waits for the cluster to settle. Returns the writes of a loop if it never does. */
  async settle({ quietMs, done, minQuietMs = 0, limitMs }: Wait): Promise<readonly Write[] | undefined> {
    const { activity, operator } = this;
    const firstWrite = activity.writes.length;
    let [idleMs, totalMs, connectingMs, seen, checked] = [0, 0, 0, activity.version, -1];
    while (idleMs < quietMs && totalMs < (limitMs ?? Infinity)) {
      const passedMs = await this.#tick();
      if (!this.#isDown && !activity.isConnected && !operator.hasGivenUp) {
        if ((connectingMs += passedMs) > connectTimeoutMs)
          throw new CheckError('the operator sent no request; it must read $KUBECONFIG');
        continue;
      }
      totalMs += tickMs;
      idleMs = activity.version === seen ? idleMs + passedMs : 0;
      seen = activity.version;
      if (idleMs === 0 && limitMs === undefined) {
        const loop = mostRepeated(activity.writes.slice(firstWrite));
        // A long rollout creates a few objects of one kind, too.
        const slowWrites = slowLoopWrites * (new Set(loop.map(({ id }) => id)).size > 1 ? 5 : 1);
        const isSlowLoop = loop.length >= slowWrites && totalMs > Math.max(20_000, 2 * quietMs);
        if (loop.length >= fastLoopWrites || isSlowLoop) return loop;
        if (totalMs > stepTimeoutMs) throw new CheckError('objects were still changing after ten minutes');
      }
      if (done === undefined || idleMs < minQuietMs || checked === seen) continue;
      checked = seen;
      if (await done()) break;
    }
    return undefined;
  }

  async stop(): Promise<void> {
    await this.stopOperator();
    await this.controlPlane.stop();
  }
}

/** Returns the writes to the most frequently written object. Creations count by kind, since each may have a new name. */
function mostRepeated(writes: readonly Write[]): readonly Write[] {
  const groups = new Map<string, Write[]>();
  for (const write of writes) {
    const key = write.effect === 'create' ? write.resource : write.id;
    if (groups.get(key)?.push(write) === undefined) groups.set(key, [write]);
  }
  return [...groups.values()].reduce((most, group) => (group.length > most.length ? group : most), []);
}
