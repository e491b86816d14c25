import { defaultFeatures } from '../../api/testing/default-features.ts';
import { VirtualClock } from '../../base/clock.ts';
import { runServices } from '../../base/lifecycle.ts';
import { silentLogger } from '../../base/log.ts';
import { SeededRandom } from '../../base/random.ts';
import { nodes, pods } from '../../client/resources.ts';
import { FakeApiServer } from '../../client/testing/fake-api-server.ts';
import { MemoryTransport } from '../../client/testing/memory-transport.ts';
import { advanceSeconds } from '../../client/testing/virtual-time.ts';
import { kinds } from '../../generated/schema.ts';
import type { Node, Pod } from '../../generated/types/core-v1.ts';
import { PodEvents } from '../framework/pod-events.ts';
import { ClaimBinder } from '../plugins/devices/claim-binder.ts';
import { Scheduler } from '../scheduler.ts';
import { type BuildOptions, buildProfiles, devicesMaxMs, schedulerInformers } from '../scheduler-parts.ts';

const secondsMax = 600;

/** Runs the complete scheduler with its informers and events against the fake API server, in virtual time. */
export class SchedulerRig {
  readonly clock = new VirtualClock(Date.UTC(2020, 0, 1));
  readonly #deps = { clock: this.clock, random: new SeededRandom(5), logger: silentLogger };
  readonly server: FakeApiServer;
  readonly transport: MemoryTransport;
  readonly stop = new AbortController();
  readonly scheduler: Scheduler;
  /** The recorded events in order, as "Reason pod". */
  readonly recordedEvents: string[] = [];
  /** The messages of the recorded events, in the same order. */
  readonly recordedNotes: string[] = [];
  readonly #running: Promise<void>;
  constructor({ features = defaultFeatures, profiles }: Partial<Pick<BuildOptions, 'features' | 'profiles'>> = {}) {
    const rules = kinds.filter(({ kind, version }) => kind === 'DeviceTaintRule' && version === 'v1beta2');
    this.server = new FakeApiServer(this.#deps, features.enabled('DRADeviceTaintRules') ? rules : []);
    this.transport = new MemoryTransport(this.server);
    const deps = this.#deps;
    const client = this.transport.client(deps);
    const informers = schedulerInformers(client, deps, features);
    const written = new PodEvents(client, 'm', deps);
    const events: Pick<PodEvents, 'record'> = {
      record: (pod, event) => {
        this.recordedEvents.push(`${event.reason} ${pod.metadata.name ?? ''}`);
        this.recordedNotes.push(event.note);
        written.record(pod, event);
      },
    };
    const claims = new ClaimBinder(informers, {
      ...deps,
      client,
      events,
      features,
      devicesMaxMs: devicesMaxMs(profiles),
    });
    this.scheduler = new Scheduler(
      {
        profiles: buildProfiles(profiles, claims, features),
        features,
      },
      { ...deps, client, informers, claims, events },
    );
    this.#running = runServices([...Object.values(informers), this.scheduler], this.stop.signal);
  }

  async end(): Promise<void> {
    this.stop.abort(new Error('test over'));
    await this.#running;
  }

  node(
    name: string,
    allocatable: Readonly<Record<string, string>>,
    labels: Readonly<Record<string, string>> = {},
    declaredFeatures?: readonly string[],
  ): void {
    this.server.seed(nodes, {
      apiVersion: 'v1',
      kind: 'Node',
      metadata: { name, labels: { 'kubernetes.io/hostname': name, ...labels } },
      spec: {},
      status: { allocatable, ...(declaredFeatures === undefined ? {} : { declaredFeatures }) },
    } as Node);
  }

  pod(name: string, priority: number, cpu: string, nodeName?: string, more: Partial<Pod['spec']> = {}): void {
    const spec = {
      schedulerName: 'default-scheduler',
      priority,
      containers: [{ name: 'c', image: 'i', resources: { requests: { cpu } } }],
      ...(nodeName === undefined ? {} : { nodeName }),
      ...more,
    };
    this.server.seed(pods, {
      apiVersion: 'v1',
      kind: 'Pod',
      metadata: { namespace: 'x', name },
      spec,
      status: { phase: nodeName === undefined ? 'Pending' : 'Running' },
    } as Pod);
  }

  get(name: string): Pod | undefined {
    return this.server.get(pods, `x/${name}`);
  }

  count(text: string): number {
    return this.recordedEvents.filter((line) => line.startsWith(text)).length;
  }

  /** Advances time until the condition is true. */
  async until(what: string, condition: () => boolean): Promise<void> {
    for (let second = 0; !condition(); second++) {
      if (second > secondsMax) throw new Error(`timed out waiting for: ${what}`);
      await advanceSeconds(this.clock, 1);
    }
  }

  /** Advances time second by second. */
  async pass(seconds: number, each: (second: number) => void = () => undefined): Promise<void> {
    for (let second = 1; second <= seconds; second++) {
      each(second);
      await advanceSeconds(this.clock, 1);
    }
  }
}
