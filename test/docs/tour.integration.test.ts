import { spawnSync } from 'node:child_process';
import { shellQuote } from '../../pkg/base/persistent-shell.ts';
import { blockOf, repository } from './page-blocks.ts';

const page = 'docs/development/tour.md';
const asRoot = process.getuid?.() === 0 ? test : test.skip;

asRoot(
  'the end of the tour: an API server from its sources answers, and a debugger stops in it (needs root)',
  () => {
    const request = blockOf(page, 'curl -k');
    // Its ports and files are free in a network and a folder of their own.
    const script = `ip link set lo up; mkdir -p .cache/tour; mount -t tmpfs t .cache/tour
${blockOf(page, 'node --inspect').replace(/ &$/gm, ' 2>> .cache/tour/log &')}
until grep -q 'bootstrap objects written' .cache/tour/log; do sleep 0.2; done
${request}
npx tsx test/docs/stop-in-create.ts ${shellQuote(request)}
kill %1 %2
wait %1 %2
echo ended`;
    const flags = ['-m', '-n', '-p', '-f', '--kill-child', '--mount-proc', 'bash', '-euo', 'pipefail', '-c', script];
    const { stdout, stderr } = spawnSync('unshare', flags, { cwd: repository, encoding: 'utf8', timeout: 200_000 });
    expect(`${stdout}${stderr}`).toMatch(
      /"name": "tour-\w+"[^]*stopped at: const options = parseWriteOptions[^]*"name": "tour-\w+"[^]*ended/,
    );
  },
  240_000,
);
