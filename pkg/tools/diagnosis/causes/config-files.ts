import { attempt } from '../../../base/errors.ts';
import { firstCause, type Cause, type Join } from './failure.ts';
import { mountedFiles, referenceName, type MountedFile } from './mounts.ts';

const remarks: Readonly<Record<string, string>> = {
  empty: ' It is empty.',
  base64: ' It is encoded in base64 once too often.',
};

/** The two kinds of configuration file of nginx are often mounted in each other's place. */
function nginxRemark(line: string, { location }: MountedFile): string {
  const directive = /"(\w+)" directive is not allowed here/.exec(line)?.[1] ?? '';
  if (location.endsWith('/nginx.conf'))
    return /^(server|upstream)$/.test(directive)
      ? ' Put the block inside `http`, or mount the file in `/etc/nginx/conf.d`.'
      : '';
  return /^(events|http|user|pid|worker_processes)$/.test(directive)
    ? ' It is a main configuration, so mount it as `/etc/nginx/nginx.conf`.'
    : '';
}

function isJson(text: string): boolean {
  return attempt((): unknown => JSON.parse(text)) !== undefined;
}

/** Reports whether an error without a path fits a file, by its format and line, or by a line that it quotes. */
function fits(line: string, number: number, { path, text }: MountedFile): boolean {
  if (text === undefined) return false;
  if (path.endsWith('.json')) return /json/i.test(line) && !isJson(text);
  if (/\[emerg\].* in configuration/.test(line)) return path === 'nginx.conf';
  const own = text.split('\n')[number - 1]?.trim();
  const format = /\.(ya?ml|toml|xml|ini)$/.exec(path)?.[1]?.replace('yml', 'yaml');
  return (
    own !== undefined &&
    ((own.length > 3 && line.includes(own)) || (format !== undefined && line.toLowerCase().includes(format)))
  );
}

/** Names the ConfigMap or Secret that provides a file which the application rejects. */
export const configFileCause: Join = ({ kind, line, paths }, { view, context }) => {
  if (kind !== 'invalid' && kind !== 'unset' && kind !== 'not-found') return undefined;
  const files = mountedFiles(view, context.related);
  const numberIn = (text: string): number => Number(/^:(\d+)|\bline:? (\d+)/.exec(text)?.slice(1).find(Boolean));
  const explain = (file: MountedFile, number: number, isCertain: boolean): Cause => {
    const remark = (remarks[file.flaw ?? ''] ?? '') + nginxRemark(line, file);
    return {
      details: `The error is in \`${file.location}\`${number ? `, line ${number}` : ''}, which is key \`${file.key}\` of ${referenceName(file.source)}.${remark}`,
      isGuess: !isCertain && !number && remark === '',
    };
  };
  const named = firstCause(
    kind === 'not-found' ? [] : files.filter(({ location, path }) => paths.includes(location) || paths.includes(path)),
    (file) =>
      explain(
        file,
        numberIn(line.split(file.path).at(-1) ?? '') || numberIn(line),
        /pars|syntax|invalid|malformed/i.test(line),
      ),
  );
  const [only, ...others] = paths.some((path) => path.startsWith('/'))
    ? []
    : files.filter((file) => fits(line, numberIn(line), file));
  return named ?? (only && others.length === 0 ? explain(only, numberIn(line), true) : undefined);
};
