import { commandOf, firstCause, type Cause, type Failure, type Join } from './failure.ts';

import { mountedFiles, mountsOf, volumeName } from './mounts.ts';
import type { Symptom } from './symptoms.ts';

const isShell = (word = ''): boolean => /(^|\/)(ba|a|da|z)?sh$/.test(word);

/** Finds shell syntax in a command that no shell reads. */
export function shellSyntax(words: readonly string[], field: string): Cause | undefined {
  const [program = '', option = '', script, ...rest] = words;
  if (/\s/.test(program))
    return {
      details: `The first element of ${field} contains a space. Give the executable and each argument an element of its own.`,
    };
  if (isShell(program)) {
    if (option === '-c' && script === undefined) return { details: `\`-c\` in ${field} is followed by no script.` };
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

/** Finds an element that the error quotes, and that only a shell would split, expand or unquote. */
function withoutShell({ kind, line }: Symptom, failure: Failure): Cause | undefined {
  const words = commandOf(failure);
  const flag = words.find((word) => /^--?[\w.-]+ \S/.test(word) && line.includes(word.replace(/^-+/, '')));
  const isScript = (index: number): boolean => /^-\w*[ce]$|^--(eval|command)$/.test(words[index - 1] ?? '');
  const joined =
    flag ??
    words.find(
      (word, index) =>
        (index > 0 || !failure.view.spec.command) &&
        / -|^\S+ \S+$/.test(word) &&
        !isScript(index) &&
        !isShell(words[index - 1]) &&
        line.includes(word) &&
        /not-found|invalid/.test(kind) &&
        /unknown|unrecognized|no such|find|open/i.test(line),
    );
  if (joined !== undefined)
    return {
      details: `\`${joined.split(' ')[0]}\` and what follows it are in one element of \`args\`. No shell splits it, so give each argument an element of its own.`,
    };
  if (words.some(isShell)) return undefined;
  const { handler, view } = failure;
  const references = words.flatMap((word, index) =>
    isScript(index) ? [] : (word.match(/\$\{\w+\}|\$[A-Z]\w+|\$\(\w+\)/g) ?? []),
  );
  // The kubelet expands only the variables with a plain value in the command of a probe.
  const isLiteral = (one: string): boolean =>
    !view.spec.env?.some(({ name, value }) => one === `$(${name})` && value !== undefined);
  const reference = references.find(
    (one) => line.includes(one) || (kind === 'credentials' && (handler ? isLiteral(one) : one[1] !== '(')),
  );
  if (reference !== undefined)
    return {
      details: `No shell runs the command, so \`${reference}\` stays as text. ${handler ? 'Run it with `sh -c`, and write `$NAME`.' : "Kubernetes expands only `$(NAME)`, for variables in the pod's spec."}`,
    };
  const special = words.find((word) => /^(&&|\|\|?|>>?|;)$|^\/\S*\*|^~\//.test(word) && line.includes(word));
  if (special !== undefined)
    return {
      details: `The command has \`${special}\`, but no shell reads it. Use \`sh -c\` with the script in one element.`,
    };
  const quoted = words.findIndex(
    (word) =>
      /^(--?[\w.-]+=)?(["']).+\2$/.test(word) &&
      (line.includes(word.replace(/^-[\w.-]+=/, '')) || (/URL/.test(line) && word.includes('://'))),
  );
  return quoted < 0
    ? undefined
    : {
        details: `No shell runs the command, so the quotation marks in its element ${quoted + 1} are part of the value. Remove them.`,
      };
}

/** Explains the shell's own complaints about a script in the command. */
function brokenInlineScript({ line }: Symptom, failure: Failure): Cause | undefined {
  const words = commandOf(failure);
  const [shell = '', , script = ''] = words;
  if (!isShell(shell) || !/^(\/\S*\/)?\w*sh: /.test(line)) return undefined;
  const name = /(\w+): (?:command )?not found$/.exec(line)?.[1];
  if (name !== undefined && /^[A-Z]/.test(name) && script.includes(`$(${name})`))
    return {
      details: `Kubernetes leaves \`$(${name})\` as it is, so the shell runs it as a command. Write \`$${name}\`, and define the variable.`,
    };
  if (
    !shell.endsWith('bash') &&
    /(\[\[|source|declare|function): not found|option -o pipefail|bad substitution/i.test(line)
  )
    return { details: `The script uses the syntax of bash, but \`${shell}\` runs it. Use \`bash\`, or POSIX syntax.` };
  if (/requires an argument/.test(line) || words.length > 3) return shellSyntax(words, '`command`');
  return /syntax error/i.test(line)
    ? {
        details:
          'The script in the command has a syntax error. In YAML, `|` keeps its line breaks, and `>` joins the lines.',
      }
    : undefined;
}

/** Kubernetes appends `args` to the image's entrypoint, which then takes a program for its own argument. */
function appendedProgram({ line }: Symptom, { view: { spec }, handler }: Failure): Cause | undefined {
  const [first = ''] = spec.command?.length || handler ? [] : (spec.args ?? []);
  const base = first.slice(first.lastIndexOf('/') + 1);
  const isProgram =
    isShell(first) ||
    /\/s?bin\//.test(first) ||
    (base !== '' && (line.includes(`for "${base}"`) || line.startsWith(`${base}: `)));
  return isProgram &&
    line.includes(first) &&
    /unknown|unexpected|unrecognized|invalid/i.test(line) &&
    new RegExp(`(command|argument|choice:|unexpected)s?:? ['"]?${first.replace(/\W/g, '\\$&')}`).test(line)
    ? {
        details: `\`args\` is appended to the image's entrypoint, which gets \`${first}\` as its argument. Remove it, or set it as \`command\`.`,
      }
    : undefined;
}

/** Joins an error with the container's `command` and `args`. */
export const commandCause: Join = (symptom, failure) =>
  firstCause([withoutShell, brokenInlineScript, appendedProgram, missingProgram], (join) => join(symptom, failure));

function missingProgram({ kind, line }: Symptom, failure: Failure): Cause | undefined {
  const { view, handler, context } = failure;
  const { command = [], env = [], image } = view.spec;
  const words = commandOf(failure);
  const missing =
    /exec: \\?"([^"\\]+)\\?": executable file not found/.exec(line)?.[1] ??
    /executable file `([^`]+)` not found/.exec(line)?.[1] ??
    /env: (?:can't execute )?['\u2018]?([\w.+-]+)['\u2019]?: No such file/.exec(line)?.[1] ??
    /(?:sh|line \d+|: \d+|exec): ([\w./+-]+): (?:command )?not found$/.exec(line)?.[1];
  if (kind !== 'not-found') return undefined;
  const syntax = shellSyntax(words, `\`${handler?.field ?? 'command'}\``);
  if (
    syntax !== undefined &&
    (command.length > 0 || handler !== undefined || missing === words[0]) &&
    words.slice(0, 2).some((word) => /\s/.test(word) && line.includes(word.slice(0, 20)))
  )
    return syntax;
  if (missing === undefined || missing.includes('/')) return undefined;
  if (missing.startsWith('-') && missing === words[0])
    return {
      details:
        command.length > 0
          ? "`command` replaces the image's entrypoint, but starts with a flag. Move the flags to `args`."
          : '`args` starts with a flag, but the image has no entrypoint. Name the executable in `command`.',
    };
  if (missing.startsWith('-'))
    return { details: `A line of the script starts with \`${missing}\`. End the line before it with a backslash.` };
  const file = mountedFiles(view, context.related).find(({ path }) => path === missing);
  if (file !== undefined)
    return { details: `\`${missing}\` is not in the \`PATH\`. Use its full path \`${file.location}\`.` };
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
  const remark =
    missing === command[0] && !handler
      ? " `command` replaces the image's entrypoint, so a subcommand belongs in `args`."
      : '';
  return /^[\w.+-]+$/.test(missing)
    ? { details: `Image \`${image}\` has no \`${missing}\` in its \`PATH\`.${remark}`, mayBeIntended: true }
    : undefined;
}
