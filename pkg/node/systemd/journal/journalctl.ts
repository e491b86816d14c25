import { spawnSync } from 'node:child_process';
import { setTimeout as delay } from 'node:timers/promises';
import { errorCode } from '../../../base/errors.ts';
import { type CommandContext, CommandFailure, reportFailure } from '../command.ts';
import { matchingNames, servicesIn, staticPodManifest, withoutSuffix } from '../units/names.ts';
import { logFile, logTime, servicesDirectory } from '../units/service-state.ts';
import { adminUnits } from '../units/unit-files.ts';
import { type Entry, LogReader } from './log-files.ts';
import { parseQuery, type Query, journalctlUsage } from './query.ts';

const followIntervalMs = 200;
const months = ['Jan', 'Feb', 'Mar', 'Apr', 'May', 'Jun', 'Jul', 'Aug', 'Sep', 'Oct', 'Nov', 'Dec'];

function openLogs({ unitPatterns }: Query, { root, printError }: CommandContext): readonly LogReader[] {
  const services = [...root.list(servicesDirectory), ...servicesIn(root, adminUnits)];
  for (const name of unitPatterns.map(withoutSuffix)) {
    if (services.includes(name) || staticPodManifest(root, name) === undefined) continue;
    printError(
      `${name} is a static pod: run "kubectl logs -n kube-system ${name}-${root.hostname}", ` +
        'or "crictl ps -a" and "crictl logs ID" if the API server is down',
    );
  }
  const names = new Set(unitPatterns.flatMap((pattern) => matchingNames(services, pattern)));
  return [...names].map((name) => new LogReader(name, logFile(name)));
}

/** As in systemd, the pattern is PCRE, which grep has and JavaScript lacks. Without capitals, it ignores case. */
function grepEntries(entries: readonly Entry[], pattern: string | undefined): readonly Entry[] {
  if (pattern === undefined) return entries;
  const flags = ['--text', '--perl-regexp', '--line-number', ...(/\p{Lu}/u.test(pattern) ? [] : ['--ignore-case'])];
  const input = entries.map(({ message }) => `${message}\n`).join('');
  const { status, stdout } = spawnSync('grep', [...flags, '--', pattern], {
    input,
    encoding: 'utf8',
    maxBuffer: Infinity,
  });
  if (status !== 0 && status !== 1) throw new CommandFailure(`Bad pattern "${pattern}"`);
  return stdout.split('\n').flatMap((line) => entries[Number.parseInt(line) - 1] ?? []);
}

function selectEntries(logs: readonly LogReader[], query: Query): readonly Entry[] {
  const entries = logs
    .flatMap((log) => log.readAll())
    .filter(({ time }) => time >= query.since && time <= (query.until ?? time))
    .sort((a, b) => Number(a.time > b.time) - Number(a.time < b.time));
  const matches = grepEntries(entries, query.grep);
  const newest = matches.slice(Math.max(0, matches.length - query.lineCount));
  return query.options.has('reverse') ? newest.reverse() : newest;
}

function formatEntries(entries: readonly Entry[], { output }: Query, { root }: CommandContext): string {
  const lines = entries.map(({ time, source, message }) => {
    if (output === 'cat') return message;
    const shortTime = `${months[Number(time.slice(5, 7)) - 1]} ${time.slice(8).replace('T', ' ')}`;
    return `${output === 'short' ? shortTime : `${time}+00:00`} ${root.hostname} ${source}: ${message}`;
  });
  return lines.join('\n');
}

async function follow(logs: readonly LogReader[], query: Query, context: CommandContext): Promise<never> {
  let entries = selectEntries(logs, query);
  for (;;) {
    if (entries.length > 0) context.print(formatEntries(entries, query, context));
    await delay(followIntervalMs);
    const newEntries = logs.flatMap((log) => log.readNew(logTime(new Date())));
    entries = newEntries.length === 0 ? [] : grepEntries(newEntries, query.grep);
  }
}

/** Returns false if the text must be printed instead. */
function showInPager(text: string, { options }: Query): boolean {
  if (options.has('no-pager') || !process.stdout.isTTY) return false;
  // Ctrl+C is for the pager.
  process.on('SIGINT', () => undefined);
  const args = ['-RSFX', ...(options.has('pager-end') ? ['+G'] : [])];
  const { error } = spawnSync('less', args, { input: `${text}\n`, stdio: ['pipe', 'inherit', 'inherit'] });
  return errorCode(error) !== 'ENOENT';
}

/** Prints the logs of a node's services, and returns the exit code. */
export function runJournalctl(argv: readonly string[], context: CommandContext): Promise<number> {
  return reportFailure(context, () => {
    const query = parseQuery(argv, context.root);
    if (query.options.has('help')) {
      context.print(journalctlUsage);
      return 0;
    }
    const logs = openLogs(query, context);
    if (query.options.has('follow') && logs.length > 0) return follow(logs, query, context);
    const entries = selectEntries(logs, query);
    if (entries.length === 0) {
      if (!query.options.has('quiet')) context.print('-- No entries --');
      return query.grep === undefined ? 0 : 1;
    }
    const text = formatEntries(entries, query, context);
    if (!showInPager(text, query)) context.print(text);
    return 0;
  });
}
