import type { Container, Pod } from '../../generated/types/core-v1.ts';
import type { SandboxStatus } from '../../cri/client/messages.ts';
import { computeActions } from './actions.ts';
import type { ProbeVerdicts } from './container-kill.ts';
import { containerHash } from '../contracts/labels.ts';
import { emptyRuntimeState, type PodRuntimeState, type RuntimeContainer } from './runtime-state.ts';

const well: ProbeVerdicts = { livenessFailed: () => false, startupFailed: () => false, started: () => true };

function pod(spec: Partial<Pod['spec']> & { containers: readonly Container[] }): Pod {
  return {
    apiVersion: 'v1',
    kind: 'Pod',
    metadata: { name: 'p', namespace: 'default', uid: 'u' },
    spec: { restartPolicy: 'Always', ...spec },
    status: {},
  };
}

function sandbox(over: Partial<SandboxStatus> = {}): SandboxStatus {
  return {
    id: 's0',
    metadata: { name: 'p', namespace: 'default', uid: 'u', attempt: 0 },
    state: 'SANDBOX_READY',
    createdAtNs: 1,
    labels: {},
    annotations: {},
    ips: ['172.16.0.2'],
    hostNetwork: false,
    ...over,
  };
}

const a: Container = { name: 'a', image: 'img' };
const b: Container = { name: 'b', image: 'img' };

function ran(container: Container, over: Partial<RuntimeContainer> = {}): RuntimeContainer {
  return {
    id: `${container.name}-${over.restartCount ?? 0}`,
    name: container.name,
    attempt: 0,
    state: 'CONTAINER_RUNNING',
    createdAtNs: 1,
    imageRef: 'img',
    image: 'img',
    labels: {},
    annotations: {},
    startedAtNs: 1,
    finishedAtNs: 0,
    exitCode: 0,
    reason: '',
    message: '',
    logPath: '',
    mounts: [],
    stopSignal: '',
    sandboxId: 's0',
    reference: `containerd://${over.id ?? 'c0'}`,
    restartCount: 0,
    hash: containerHash(container),
    ...over,
  };
}

function state(
  containers: readonly RuntimeContainer[],
  sandboxes: readonly SandboxStatus[] = [sandbox()],
): PodRuntimeState {
  return { uid: 'u', name: 'p', namespace: 'default', sandboxes, containers };
}

const names = (containers: readonly Container[]): readonly string[] => containers.map(({ name }) => name);

describe('computeActions', () => {
  test('a new pod gets a sandbox and all its containers', () => {
    const actions = computeActions(pod({ containers: [a, b] }), emptyRuntimeState('u', 'p', 'default'), well);
    expect(actions).toMatchObject({ killPod: true, createSandbox: true, attempt: 0 });
    expect(names(actions.containersToStart)).toEqual(['a', 'b']);
  });

  test('a correctly running pod needs no actions', () => {
    const actions = computeActions(pod({ containers: [a] }), state([ran(a)]), well);
    expect(actions).toMatchObject({
      killPod: false,
      createSandbox: false,
      containersToStart: [],
      containersToKill: [],
      initToStart: [],
    });
  });

  test('a dead sandbox or one with the wrong network is replaced with the next attempt', () => {
    const dead = sandbox({ state: 'SANDBOX_NOTREADY' });
    expect(computeActions(pod({ containers: [a] }), state([ran(a)], [dead]), well)).toMatchObject({
      killPod: true,
      createSandbox: true,
      attempt: 1,
    });
    expect(computeActions(pod({ containers: [a], hostNetwork: true }), state([ran(a)]), well)).toMatchObject({
      createSandbox: true,
      attempt: 1,
    });
    expect(
      computeActions(
        pod({ containers: [a], hostNetwork: true }),
        state([ran(a)], [sandbox({ hostNetwork: true, ips: [] })]),
        well,
      ),
    ).toMatchObject({ createSandbox: false });
  });

  test('a restart of all containers is returned with its cause and without other actions', () => {
    const main: Container = {
      ...a,
      restartPolicy: 'Never',
      restartPolicyRules: [{ action: 'RestartAllContainers', exitCodes: { operator: 'In', values: [9] } }],
    };
    const whole = pod({ containers: [main, b], initContainers: [{ name: 'i', image: 'img' }], restartPolicy: 'Never' });
    const exited = (exitCode: number): PodRuntimeState =>
      state([
        ran(main, { state: 'CONTAINER_EXITED', exitCode }),
        ran(b),
        ran({ name: 'i', image: 'img' }, { state: 'CONTAINER_EXITED' }),
      ]);
    const actions = computeActions(whole, exited(9), well);
    expect(actions.restartAll).toMatchObject({ name: 'a', exitCode: 9 });
    expect(actions).toMatchObject({ killPod: false, containersToStart: [], initToStart: [] });
    expect(computeActions(whole, exited(8), well).restartAll).toBeUndefined();
  });

  test("a dead sandbox is not replaced if no container may restart, whatever the pod's own policy is", () => {
    const never: Container = { ...a, restartPolicy: 'Never' };
    const dead = [sandbox({ state: 'SANDBOX_NOTREADY' })];
    expect(
      computeActions(
        pod({ containers: [never] }),
        state([ran(never, { state: 'CONTAINER_EXITED', exitCode: 1 })], dead),
        well,
      ),
    ).toMatchObject({ killPod: true, createSandbox: false });
    const always: Container = { ...a, restartPolicy: 'Always' };
    expect(
      computeActions(
        pod({ containers: [always], restartPolicy: 'Never' }),
        state([ran(always, { state: 'CONTAINER_EXITED' })], dead),
        well,
      ),
    ).toMatchObject({ createSandbox: true });
  });

  test.each([
    ['Always', 0, ['a']],
    ['Always', 1, ['a']],
    ['OnFailure', 1, ['a']],
    ['OnFailure', 0, []],
    ['Never', 1, []],
  ] as const)('restartPolicy %s after exit code %i starts %j', (restartPolicy, exitCode, expected) => {
    const actions = computeActions(
      pod({ containers: [a, b], restartPolicy }),
      state([ran(a, { state: 'CONTAINER_EXITED', exitCode }), ran(b)]),
      well,
    );
    expect(names(actions.containersToStart)).toEqual(expected);
    expect(actions.killPod).toBe(false);
  });

  test('the pod is killed when its last container has finished', () => {
    expect(
      computeActions(
        pod({ containers: [a], restartPolicy: 'Never' }),
        state([ran(a, { state: 'CONTAINER_EXITED' })]),
        well,
      ),
    ).toMatchObject({ killPod: true, createSandbox: false });
  });

  test('init containers run one after the other, and main containers after the last', () => {
    const spec = pod({ containers: [a], initContainers: [{ name: 'i1' }, { name: 'i2' }] });
    expect(names(computeActions(spec, emptyRuntimeState('u', 'p', 'default'), well).initToStart)).toEqual(['i1']);
    const first = ran({ name: 'i1' }, { state: 'CONTAINER_EXITED' });
    expect(computeActions(spec, state([ran({ name: 'i1' })]), well)).toMatchObject({
      initToStart: [],
      containersToStart: [],
    });
    expect(names(computeActions(spec, state([first]), well).initToStart)).toEqual(['i2']);
    expect(
      names(
        computeActions(spec, state([ran({ name: 'i2' }, { state: 'CONTAINER_EXITED' }), first]), well)
          .containersToStart,
      ),
    ).toEqual(['a']);
  });

  test('a failed init container restarts, or fails the pod with restartPolicy Never', () => {
    const failed = state([ran({ name: 'i1' }, { state: 'CONTAINER_EXITED', exitCode: 1 })]);
    expect(
      names(computeActions(pod({ containers: [a], initContainers: [{ name: 'i1' }] }), failed, well).initToStart),
    ).toEqual(['i1']);
    expect(
      computeActions(pod({ containers: [a], initContainers: [{ name: 'i1' }], restartPolicy: 'Never' }), failed, well)
        .killPod,
    ).toBe(true);
  });

  test('a sidecar must start before the following containers, and is restarted while the pod runs', () => {
    const side: Container = { name: 'side', restartPolicy: 'Always' };
    const spec = pod({ containers: [a], initContainers: [side], restartPolicy: 'Never' });
    const starting: ProbeVerdicts = { ...well, started: () => false };
    expect(computeActions(spec, state([ran(side)]), starting)).toMatchObject({ containersToStart: [] });
    expect(names(computeActions(spec, state([ran(side)]), well).containersToStart)).toEqual(['a']);
    expect(
      names(computeActions(spec, state([ran(a), ran(side, { state: 'CONTAINER_EXITED' })]), well).initToStart),
    ).toEqual(['side']);
  });

  test('a failed liveness probe and a changed image restart the container', () => {
    const sick = computeActions(pod({ containers: [a] }), state([ran(a)]), {
      ...well,
      livenessFailed: (id) => id === 'a-0',
    });
    expect(sick.containersToKill[0]).toMatchObject({
      cause: 'liveness',
      message: 'Container a failed liveness probe, will be restarted',
    });
    expect(names(sick.containersToStart)).toEqual(['a']);
    const once = pod({ containers: [a], restartPolicy: 'Never' });
    const ended = computeActions(once, state([ran(a)]), { ...well, livenessFailed: () => true });
    expect(ended.containersToKill[0]?.message).toBe('Container a failed liveness probe');
    const changed = computeActions(pod({ containers: [{ ...a, image: 'other' }] }), state([ran(a)]), well);
    expect(changed.containersToKill[0]?.message).toBe('Container a definition changed, will be restarted');
  });

  test('a running container is resized without a restart, unless its policy requires one', () => {
    const sized = (cpu: string, memory: string): Container => ({
      ...a,
      resources: { requests: { cpu, memory }, limits: { cpu, memory } },
      resizePolicy: [
        { resourceName: 'memory', restartPolicy: 'RestartContainer' },
        { resourceName: 'cpu', restartPolicy: 'NotRequired' },
      ],
    });
    const held = { containers: { a: sized('1', '1Gi').resources ?? {} } };
    const step = (container: Container): ReturnType<typeof computeActions> =>
      computeActions(pod({ containers: [container] }), state([ran(container)]), well, held);
    expect(step(sized('1000m', '1024Mi'))).toMatchObject({ containersToResize: [], containersToKill: [] });
    const quick = step(sized('2', '1Gi'));
    expect(quick).toMatchObject({
      containersToKill: [],
      containersToStart: [],
      containersToResize: [{ id: 'a-0', from: { cpuLimitMilli: 1000 }, to: { cpuLimitMilli: 2000 } }],
    });
    const again = step(sized('2', '2Gi'));
    expect(again.containersToKill[0]?.message).toBe('Container a resize requires restart');
    expect([names(again.containersToStart), again.containersToResize]).toEqual([['a'], []]);
  });

  test("sidecars and running init containers are resized too, and containers without a limit get the pod's", () => {
    const side: Container = { name: 'side', restartPolicy: 'Always', resources: { limits: { memory: '64Mi' } } };
    const spec = pod({ containers: [a], initContainers: [side], resources: { limits: { memory: '1Gi' } } });
    const held = { containers: { a: { limits: { memory: '512Mi' } }, side: { limits: { memory: '32Mi' } } } };
    expect(
      computeActions(spec, state([ran(a), ran(side)]), well, held).containersToResize.map(({ id, to }) => [
        id,
        to.memoryLimitBytes / 2 ** 20,
      ]),
    ).toEqual([
      ['side-0', 64],
      ['a-0', 1024],
    ]);
    const first: Container = { name: 'i', resources: { requests: { cpu: '1' } } };
    expect(
      computeActions(pod({ containers: [a], initContainers: [first] }), state([ran(first)]), well, {
        containers: { i: {} },
      }).containersToResize,
    ).toHaveLength(1);
  });

  test('repeated steps converge if started containers are running in the next step', () => {
    const spec = pod({ containers: [a, b], initContainers: [{ name: 'i1' }] });
    const done = state([ran(b), ran(a), ran({ name: 'i1' }, { state: 'CONTAINER_EXITED' })]);
    expect(computeActions(spec, done, well)).toMatchObject({
      killPod: false,
      initToStart: [],
      containersToStart: [],
      containersToKill: [],
    });
  });

  test('a container in unknown state is killed before its replacement starts', () => {
    const side: Container = { name: 'side', restartPolicy: 'Always' };
    const lost = (container: Container): RuntimeContainer => ran(container, { state: 'CONTAINER_UNKNOWN' });
    const what = (spec: Parameters<typeof pod>[0], ...containers: RuntimeContainer[]): readonly unknown[] => {
      const { killPod, containersToKill, initToStart, containersToStart } = computeActions(
        pod(spec),
        state(containers),
        well,
      );
      return [killPod, containersToKill.map(({ message }) => message), names([...initToStart, ...containersToStart])];
    };
    const message = 'ontainer is in "unknown" state, try killing it before restart';
    for (const restartPolicy of ['Always', 'OnFailure'] as const)
      expect(what({ containers: [a, b], restartPolicy }, ran(a), lost(b))).toEqual([false, [`C${message}`], ['b']]);
    // Its status says that it has terminated, and the API server would reject that of a successor.
    const once = { containers: [a, b], restartPolicy: 'Never' } as const;
    expect(what(once, ran(a), lost(b))).toEqual([false, [`C${message}`], []]);
    expect(what(once, ran(a), { ...lost(b), startedAtNs: 0 })).toEqual([false, [`C${message}`], ['b']]);
    const init = { containers: [a], initContainers: [{ name: 'i' }] };
    expect(what(init, lost({ name: 'i' }))).toEqual([false, [`Init c${message}`], ['i']]);
    expect(what({ ...init, restartPolicy: 'Never' }, lost({ name: 'i' }))).toEqual([true, [], []]);
    expect(what({ containers: [a], initContainers: [side] }, ran(a), lost(side))).toEqual([
      false,
      [`Init c${message}`],
      ['side'],
    ]);
  });

  // One letter for each container. Upper case: sidecar. The last one is the main container. States: `-` absent, `r`
  // running, `s` starting, `l` and `f` failed liveness and startup probe, `o` outdated image, `c` created, or an exit code.
  test.each([
    ['a sidecar that has crashed does not block the main container', 'Aim', '10-', 'Am', ''],
    ['nor the next init container', 'Aijm', '10--', 'Aj', ''],
    ['nor does one that is starting again', 'Aim', 's0-', 'm', ''],
    ['removed init containers do not run again', 'ijkm', '--r-', '', ''],
    ['nor do they block the next one', 'ijkm', '-0--', 'k', ''],
    ['removed sidecars start again', 'ABCm', '--r-', 'ABm', ''],
    ['a running init container is not killed for a new image', 'im', 'o-', '', ''],
    ['a sidecar is, and the pod goes on', 'Am', 'o-', 'Am', 'Init container A definition changed'],
    ['a failed liveness probe does not hold up the pod', 'Aim', 'l--', 'Ai', 'Init container A failed liveness probe'],
    ['a failed startup probe does', 'Am', 'f-', 'A', 'Init container A failed startup probe'],
    ['all exited sidecars restart', 'ABCm', '0r0-', 'AC', ''],
    ['a container that is stuck in created restarts', 'ijm', '0c-', 'j', ''],
    ['main containers that are all down wait for the last sidecar', 'iAm', '011', 'A', ''],
    ['but not for a removed init container', 'im', '-1', 'm', ''],
  ])('%s', (_, letters, states, started, killed) => {
    const specs = letters
      .split('')
      .map((name): Container => ({ name, ...(name < 'a' && { restartPolicy: 'Always' }) }));
    const stateOf = (id: string): string => states.charAt(letters.indexOf(id.charAt(0)));
    const containers = specs.flatMap((spec) => {
      const letter = stateOf(spec.name);
      if (/\d/.test(letter)) return ran(spec, { state: 'CONTAINER_EXITED', exitCode: Number(letter) });
      if (letter === 'c') return ran(spec, { state: 'CONTAINER_CREATED' });
      return letter === '-' ? [] : ran(spec, letter === 'o' ? { hash: 'old' } : {});
    });
    const actions = computeActions(
      pod({ initContainers: specs.slice(0, -1), containers: specs.slice(-1) }),
      state(containers),
      {
        livenessFailed: (id) => stateOf(id) === 'l',
        startupFailed: (id) => stateOf(id) === 'f',
        started: (id) => !'sf'.includes(stateOf(id)),
      },
    );
    expect(names([...actions.initToStart, ...actions.containersToStart]).join('')).toBe(started);
    expect(actions.containersToKill.map(({ message }) => message).join()).toBe(killed);
  });

  test('a pod whose main containers never restart gets a new sandbox while it initializes', () => {
    const spec = pod({ containers: [{ ...a, restartPolicy: 'Never' }], initContainers: [b] });
    const actions = computeActions(spec, state([ran(b)], [sandbox({ state: 'SANDBOX_NOTREADY' })]), well);
    expect([actions.createSandbox, names(actions.initToStart)]).toEqual([true, ['b']]);
  });

  test('a container named constructor is not resized without a record of its resources', () => {
    const named: Container = { name: 'constructor', resources: { requests: { cpu: '1' } } };
    expect(computeActions(pod({ containers: [named] }), state([ran(named)]), well).containersToResize).toEqual([]);
  });

  // The state after a reboot: no sandbox is ready.
  const i: Container = { name: 'i', image: 'img' };
  const exited = (container: Container, exitCode: number): RuntimeContainer =>
    ran(container, { state: 'CONTAINER_EXITED', exitCode });
  test.each([
    ['Never', 'one container ended, one was never made', [], [exited(a, 137)], false, []],
    ['Never', 'the same, after an init container', [i], [exited(a, 137), exited(i, 0)], false, []],
    ['Never', 'no container was ever made', [], [], true, ['a', 'b']],
    ['Never', 'an init container was interrupted', [i], [exited(i, 137)], false, []],
    ['OnFailure', 'one succeeded', [], [exited(a, 0), exited(b, 1)], true, ['b']],
    ['OnFailure', 'both succeeded', [], [exited(a, 0), exited(b, 0)], false, []],
    [
      'OnFailure',
      'both succeeded, after an init container',
      [i],
      [exited(a, 0), exited(b, 0), exited(i, 0)],
      false,
      [],
    ],
    ['OnFailure', 'both still run', [], [ran(a), ran(b)], true, ['a', 'b']],
    ['Always', 'one succeeded', [], [exited(a, 0), exited(b, 1)], true, ['a', 'b']],
    ['Always', 'after an init container', [i], [exited(a, 0), exited(b, 1), exited(i, 0)], true, ['i']],
  ] as const)(
    'without its sandbox, a pod with restartPolicy %s: %s',
    (restartPolicy, _, initContainers, containers, createSandbox, started) => {
      const actions = computeActions(
        pod({ containers: [a, b], initContainers, restartPolicy }),
        state(containers, [sandbox({ state: 'SANDBOX_NOTREADY' })]),
        well,
      );
      expect(actions).toMatchObject({ killPod: true, createSandbox });
      expect(names([...actions.initToStart, ...actions.containersToStart])).toEqual(started);
    },
  );
});
