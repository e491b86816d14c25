import { buildahError, StepImages } from './build-output.ts';

test('the images of steps are found in output that arrives in pieces', () => {
  const steps = new StepImages();
  const id = 'c'.repeat(64);
  for (const text of ['STEP 2/3: RUN x\nno newline--> aaaaaa', `aaaaaa\n--> ${id.slice(0, 12)}\n${id}`, '\n']) {
    steps.read(text);
  }
  expect([...steps.ids]).toEqual(['a'.repeat(12), 'c'.repeat(12)]);
  expect(steps.lastImage).toBe(id);
});

const pulling =
  'Error: creating build container: unable to copy from source docker://app:1: initializing source docker://app:1:';

test.each([
  {
    output: 'Error: x\nlast wordsError: building at STEP "RUN echo Error: x": while running runtime: exit status 3\n',
    message: 'building at STEP "RUN echo Error: x": exit status 3',
    fix: "step's output",
  },
  {
    output:
      'Error: building at STEP "COPY a /": checking on sources under "/contexts/0": copier: stat: "/a": no such file or directory\n',
    message: 'building at STEP "COPY a /": "/a": no such file or directory',
    fix: '.dockerignore',
  },
  {
    output:
      'Error: building at STEP "FOO ": Build error: Unknown instruction: "FOO" &imagebuilder.Step{Env:[]string{}}\n',
    message: 'building at STEP "FOO ": Build error: Unknown instruction: "FOO"',
    fix: 'check the Dockerfile',
  },
  {
    output: `${pulling} (Mirrors also failed: [127.0.0.1:9/docker.io/library/app:1: manifest unknown: image app:1 is not in this cluster, which has nginx; the cluster is offline: load it]): pinging container registry\n`,
    message: 'image app:1 is not in this cluster, which has nginx',
    fix: 'the cluster is offline: load it',
  },
  {
    output: `${pulling} (Mirrors also failed: [127.0.0.1:9/docker.io/library/app:1: manifest unknown]): access is denied\n`,
    message: 'cannot pull app:1: access is denied',
    fix: 'docker login',
  },
  {
    output:
      'exec container process `/bin/sh`: Exec format error\nError: building at STEP "RUN x": while running runtime: exit status 1\n',
    message: 'building at STEP "RUN x": exit status 1',
    fix: 'emulator',
  },
  {
    output: 'mount: permission denied\n',
    message: 'the builder exited with code 1: mount: permission denied',
    fix: 'coxswain doctor',
  },
])('$message', ({ output, message, fix }) => {
  const error = buildahError({ code: 1, output });
  expect(error.message).toBe(message);
  expect(error.fix).toContain(fix);
});
