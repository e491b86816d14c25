import { commandLine } from '../rules/containers.ts';
import { commandOf, type Cause, type Failure, type Join } from './failure.ts';
import { mountsOf, volumeName } from './mounts.ts';

const isShell = (word = ''): boolean => /(^|\/)(ba|a|da|z)?sh$/.test(word);

/** Finds shell syntax in a command that no shell reads. */
export function shellSyntax(words: readonly string[], field: string): Cause | undefined {
  const [program = '', option = '', script, ...rest] = words;
  if (/\s/.test(program))
    return {
      details: `The first element of ${field} contains a space. Give the executable and each argument an element of its own.`,
    };
  if (isShell(program)) {
    if (/^-\w*c$/.test(option) && rest.length > 0 && !/\$[\d@*{]/.test(script ?? ''))
      return {
        details: `\`${program} -c\` runs only the next element of ${field}, and ignores the others. Put the whole script in one element.`,
      };
    return /\s/.test(option) && !option.startsWith('-')
      ? { details: `The shell takes the script in ${field} for a file name, because \`-c\` is missing.` }
      : undefined;
  }
  if (words.some(isShell)) return undefined;
  const operator = words.find((word) => /^(&&|\|\|?|>>?|;)$/.test(word));
  return operator === undefined
    ? undefined
    : { details: `${field} has \`${operator}\`, but no shell reads it. Use \`sh -c\` with the script in one element.` };
}

/** Joins an error with the container's `command` and `args`. */
export const commandCause: Join = ({ kind, line }, failure) => {
  const { view, handler } = failure;
  const { command = [], env = [], image } = view.spec;
  const words = commandOf(failure);
  const field = `\`${handler?.field ?? 'command'}\``;
  const missing =
    /exec: \\?"([^"\\]+)\\?": executable file not found/.exec(line)?.[1] ??
    /executable file `([^`]+)` not found/.exec(line)?.[1] ??
    /([\w./+-]+): (?:command )?not found$/.exec(line)?.[1];
  const flag = words.find((word) => /^--?[\w.-]+ \S/.test(word) && line.includes(word.replace(/^-+/, '')));
  if (flag !== undefined)
    return {
      details: `The flag \`${flag.split(' ')[0]}\` and what follows it are in one element of \`args\`. No shell splits it, so give each argument an element of its own.`,
    };
  if (!words.some(isShell)) {
    const reference = words
      .flatMap((word) => word.match(/\$\{\w+\}|\$[A-Z]\w+|\$\(\w+\)/g) ?? [])
      .find((one) => line.includes(one));
    if (reference !== undefined)
      return {
        details: `No shell runs the command, so \`${reference}\` stays as text. Kubernetes expands only \`$(NAME)\`, for variables in the pod's spec.`,
      };
  }
  if (kind !== 'not-found') return undefined;
  const syntax = shellSyntax(words, field);
  if (
    syntax !== undefined &&
    (command.length > 0 || handler !== undefined || missing === words[0]) &&
    words.slice(0, 2).some((word) => /\s/.test(word) && line.includes(word.slice(0, 20)))
  )
    return syntax;
  if (missing === undefined || missing.includes('/')) return undefined;
  if (missing.startsWith('-'))
    return {
      details:
        command.length > 0
          ? "`command` replaces the image's entrypoint, but starts with a flag. Move the flags to `args`."
          : '`args` starts with a flag, but the image has no entrypoint. Name the executable in `command`.',
    };
  if (
    env.some(({ name, value = '' }) => name === 'PATH' && (value.includes('$') || !/(^|:)\/(usr\/)?bin\b/.test(value)))
  )
    return {
      details: `\`${missing}\` is not in the \`PATH\` that \`env\` sets. It replaces the image's \`PATH\`, and cannot refer to it.`,
    };
  const hiding = mountsOf(view).find(({ root }) => /^(\/usr(\/local)?)?(\/s?bin)?$/.test(root));
  if (hiding !== undefined)
    return {
      details: `\`${missing}\` was not found, and the mount of ${volumeName(hiding.volume)} at \`${hiding.root}\` hides the image's files there. Mount it elsewhere, or use \`subPath\`.`,
    };
  return /^[\w.+-]+$/.test(missing)
    ? { details: `Image \`${image}\` has no \`${missing}\` in its \`PATH\`.` }
    : undefined;
};

/** Explains a container that exits successfully although it should keep running. */
export function earlyExit({ view }: Failure): Cause | undefined {
  const { command = [], args = [] } = view.spec;
  const line = commandLine(view.spec).trim();
  if (
    /(^|[\s;/])nginx(\s+-[cg] \S+)*;?$|(^|[\s;/])httpd(?!.* -\w*f|.*FOREGROUND)( [^;&]*)?$|[^&]&$|\bservice \S+ start$|--daemon(ize)?\b(?![ =](no|off|false))/.test(
      line,
    )
  )
    return {
      details:
        'The command starts its server in the background and exits, which ends the container. Run the server in the foreground.',
    };
  return command.length === 0 ? undefined : shellSyntax([...command, ...args], '`command`');
}
