import type { Container, LifecycleHandler, Probe } from '../../../../pkg/generated/types/core-v1.ts';
import type { Choices } from './choices.ts';

export type Role = 'init' | 'sidecar' | 'main';
export type RestartPolicy = 'Always' | 'OnFailure' | 'Never';

/** How one run of a container ends: with this exit code, or by failing its liveness probe. */
type Ending = number | 'unhealthy';

/** What a container does. It counts its runs in a volume, so nothing depends on how fast it or its kubelet is. */
export interface Plan {
  readonly name: string;
  readonly role: Role;
  /** The runs after which the container is restarted. */
  readonly restarts: readonly Ending[];
  /** The last run. */
  readonly last: Ending | 'runs';
  /** Whether it passes its readiness probe. */
  readonly isReady: boolean;
  readonly fields: Partial<Container>;
}

const unhealthyCode = 143;

function restartFields(choose: Choices, role: Role): Pick<Container, 'restartPolicy' | 'restartPolicyRules'> {
  if (role === 'sidecar') return { restartPolicy: 'Always' };
  if (!choose.chance(0.3)) return {};
  const exitCodes = choose.one({ operator: 'In', values: [42] }, { operator: 'NotIn', values: [0, 1] });
  return choose.one(
    { restartPolicy: 'Never', restartPolicyRules: [{ action: 'Restart', exitCodes }] },
    { restartPolicy: choose.one('Never', 'OnFailure') },
  );
}

function isRestarted(fields: Partial<Container>, role: Role, podPolicy: RestartPolicy, ending: Ending): boolean {
  const code = ending === 'unhealthy' ? unhealthyCode : ending;
  if (role === 'init' && code === 0) return false;
  const rule = fields.restartPolicyRules?.[0]?.exitCodes;
  if (rule !== undefined && rule.values?.includes(code) === (rule.operator === 'In')) return true;
  const policy = fields.restartPolicy ?? podPolicy;
  return policy === 'Always' || (policy === 'OnFailure' && code !== 0);
}

/** A slow host must not fail a probe. */
const patient = { periodSeconds: 3, timeoutSeconds: 120 };
const shell = (script: string): { readonly exec: { readonly command: readonly string[] } } => ({
  exec: { command: ['sh', '-c', script] },
});

function readinessProbe(choose: Choices, port: number | undefined): readonly [Probe | undefined, isReady: boolean] {
  const overNetwork: readonly (readonly [Probe, boolean])[] =
    port === undefined
      ? []
      : [
          [{ httpGet: { port: 'web', path: '/hostname' } }, true],
          [{ httpGet: { port, path: '/missing' } }, false],
          [{ tcpSocket: { port } }, true],
        ];
  return choose.one<readonly [Probe | undefined, boolean]>(
    [undefined, true],
    [undefined, true],
    [{ exec: { command: ['test', '$(PLAIN)-$(EMPTY)-$$(PLAIN)', '=', 'plain--$$(PLAIN)'] } }, true],
    [{ exec: { command: ['false'] } }, false],
    ...overNetwork,
  );
}

interface Place {
  readonly name: string;
  readonly role: Role;
  readonly podPolicy: RestartPolicy;
  /** Whether the container exits for good, if its restart policy allows that. */
  readonly finishes: boolean;
  /** The sidecars that start before it. */
  readonly sidecars: readonly string[];
  /** A free port, or undefined on the host's network. */
  readonly port: number | undefined;
}

function endings(choose: Choices, place: Place, fields: Partial<Container>): Pick<Plan, 'restarts' | 'last'> {
  const { role, podPolicy, finishes } = place;
  const restarts: Ending[] = [];
  for (let left: number = choose.one(0, 0, 0, 1, 1, 2); left > 0; left--) {
    const ending = role === 'init' ? choose.one<Ending>(1, 42) : choose.one<Ending>(0, 1, 42, 'unhealthy');
    if (isRestarted(fields, role, podPolicy, ending)) restarts.push(ending);
    else if (choose.chance(0.5)) return { restarts, last: ending };
  }
  const exits = (role === 'init' || finishes) && !isRestarted(fields, role, podPolicy, 0);
  return { restarts, last: exits ? 0 : 'runs' };
}

/**
 * The container's script. It reports its journal as the termination message. A run ends only after the postStart hook,
 * and the last one only when the sidecars are in theirs, so that no outcome is a race.
 */
function script(
  { name, role, sidecars, port }: Place,
  plan: Pick<Plan, 'restarts' | 'last'>,
  own: Partial<Container>,
): string {
  const journal = `/state/${name}.journal`;
  const report = own.terminationMessagePolicy === 'FallbackToLogsOnError' ? '' : '> /dev/termination-log';
  const act = (ending: Plan['last']): string => {
    if (ending === 'runs') return `touch /state/${name}.up`;
    return ending === 'unhealthy' ? 'touch /tmp/unhealthy' : `finish ${ending}`;
  };
  // Sidecars stop last, in reverse order.
  const stillUp = role === 'sidecar' ? `echo before /state/*.up >> ${journal}; ` : '';
  const awaited = plan.last === 'runs' ? [] : sidecars;
  return [
    `finish() { cat ${journal} ${report}; exit $1; }`,
    `trap 'echo TERM >> ${journal}; ${stillUp}rm -f /state/${name}.up; [ -e /tmp/unhealthy ] && finish ${unhealthyCode}; finish 0' TERM`,
    `echo >> /state/${name}.runs; run=\`wc -l < /state/${name}.runs\``,
    ...(own.lifecycle?.postStart === undefined
      ? []
      : ['until [ -s /tmp/hook ] && [ ! -e /proc/`cat /tmp/hook` ]; do sleep 0.3; done']),
    `echo "run $run $0" >> ${journal}`,
    `xargs -0 -n1 < /proc/$$$$/environ | sort > /state/${name}.env`,
    ...(port === undefined || own.readinessProbe?.exec !== undefined ? [] : [`httpd -p ${port} -h /etc`]),
    'touch /tmp/started',
    'case $run in',
    ...plan.restarts.map((ending, index) => `${index + 1}) ${act(ending)};;`),
    `*) ${awaited.map((each) => `until [ -e /state/${each}.up ]; do sleep 0.3; done; `).join('')}${act(plan.last)};;`,
    'esac',
    'sleep 86400 & wait',
  ].join('\n');
}

export function generatePlan(choose: Choices, place: Place): Plan {
  const { name, role, port } = place;
  const restart = restartFields(choose, role);
  const runs = endings(choose, place, restart);
  const [readiness, isReady] = role === 'init' ? [undefined, true] : readinessProbe(choose, port);
  const needsLiveness = [...runs.restarts, runs.last].includes('unhealthy');
  const note = (text: string): string => `echo ${text} >> /state/${name}.journal`;
  const own: Partial<Container> = {
    ...restart,
    ...choose.maybe(0.3, { terminationMessagePolicy: 'FallbackToLogsOnError' }),
    ...(role !== 'init' && {
      ...(port !== undefined && { ports: [{ name: 'web', containerPort: port }] }),
      ...(readiness !== undefined && { readinessProbe: { ...readiness, ...patient } }),
      ...choose.maybe(0.3, { startupProbe: { ...shell('test -e /tmp/started'), ...patient, failureThreshold: 1000 } }),
      ...(needsLiveness && {
        livenessProbe: { ...shell('test ! -e /tmp/unhealthy'), ...patient, failureThreshold: 1 },
      }),
      lifecycle: {
        ...choose.maybe(0.3, { postStart: shell(`${note('postStart')}; echo $$ > /tmp/hook`) }),
        ...choose.maybe(0.4, {
          preStop: choose.one<LifecycleHandler>(shell(note('preStop')), shell(`${note('preStop')}; exit 1`), {
            sleep: { seconds: 1 },
          }),
        }),
      },
    }),
  };
  const command = ['sh', '-c', script(place, runs, own)];
  return { name, role, ...runs, isReady, fields: { ...own, command, args: ['$(PLAIN) $$(PLAIN) $(UNDEFINED)'] } };
}
