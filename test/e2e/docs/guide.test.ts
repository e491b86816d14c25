import { readFileSync } from 'node:fs';
import path from 'node:path';
import { blocksOf, repository } from '../../repository/docs/code-blocks.ts';
import { ScratchCopy } from '../../repository/docs/scratch-copy.ts';

/** Matches a shell block, or a code block after "New file `FILE`:", "`FILE`, below `TEXT`:" or "`FILE`, at its end:". */
const step =
  /^(?:New file `(?<created>[^`]+)`|`(?<changed>[^`]+)`, (?:(?<where>above|below) `(?<marker>[^`]+)`|at its end)):\n\n```\w+\n(?<text>[^]*?)^```$|^```sh\n(?<commands>[^]*?)^```$/gm;

/** Each guide runs Jest in the copy, with a cold cache. */
const timeoutMs = 600_000;
const copy = new ScratchCopy();
const created: string[] = [];
afterAll(() => copy.remove());

/** Performs the steps of a guide in order, and returns the output of its commands. */
async function follow(guide: string): Promise<string> {
  const steps = [...readFileSync(path.join(repository, guide), 'utf8').matchAll(step)];
  expect(steps).toHaveLength(blocksOf(guide).length);
  let printed = '';
  for (const { groups } of steps) {
    const { created: file, changed = '', where = '', marker = '', text = '', commands } = groups ?? {};
    if (commands !== undefined) {
      const { status, text: output } = await copy.run(commands);
      if (status !== 0) throw new Error(`${guide}: the commands exited with ${String(status)}\n${commands}${output}`);
      printed += output;
    } else if (file !== undefined) {
      copy.create(file, text);
      created.push(file);
    } else if (where === '') copy.append(changed, text);
    else copy.insert(changed, where === 'above' ? 'above' : 'below', marker, text);
  }
  return printed;
}

test(
  'the controller guide works',
  async () => {
    expect(await follow('docs/development/controller.md')).toMatch(/Tests: +\d+ passed, \d+ total/);
  },
  timeoutMs,
);

test(
  'the built-in resource guide works',
  async () => {
    expect(await follow('pkg/api/kinds/README.md')).toMatch(/Tests: +\d+ passed, \d+ total/);
  },
  timeoutMs,
);

test(
  'the admission plugin guide works',
  async () => {
    expect(await follow('pkg/apiserver/admission/README.md')).toContain('Tests:       1 passed, 1 total');
  },
  timeoutMs,
);

test(
  'the flag guide works',
  async () => {
    expect(await follow('docs/development/flag.md')).toMatch(/--pidfile <string> +Write the process ID to this file/);
  },
  timeoutMs,
);

test(
  'the setting guide works',
  async () => {
    expect(await follow('docs/development/setting.md')).toMatch(
      /--max-pods N +Limit the number of pods on each node. Default: 110[^]*--max-pods: must be 10 to 250, not 5/,
    );
  },
  timeoutMs,
);

test(
  'the lesson guide works',
  async () => {
    expect(await follow('pkg/tools/dashboard/lessons/README.md')).toMatch(/Tests: +\d+ skipped, 5 passed/);
  },
  timeoutMs,
);

test(
  'the files that the guides create pass the type and format checks',
  async () => {
    expect(created.length).toBeGreaterThan(6);
    copy.create('added.json', JSON.stringify({ extends: './tsconfig.json', include: created }));
    copy.create('biome.json', readFileSync(path.join(repository, 'biome.json'), 'utf8').replace(/"vcs": .*\n/, ''));
    const { status, text } = await copy.run(
      `npx tsc -p added.json --incremental false --tsBuildInfoFile null --pretty false; npx biome format ${created.join(' ')}`,
    );
    if (status !== 0) throw new Error(text);
  },
  timeoutMs,
);
