import { asGuess, firstCause, type Cause, type Failure, type Join } from './failure.ts';
import { mountedFiles, referenceName } from './mounts.ts';
import { effectiveVariables, environmentOf, flawed, flaws, type Environment } from './variables.ts';
import { serverMismatch, serverRefusal } from './servers.ts';

const credentialName = /pass|pwd|secret|token|key|user|auth|credential/i;

function flawedCredential(environment: Environment, { view, context }: Failure): Cause | undefined {
  const variables = effectiveVariables(environment).filter(
    ({ name, source }) => source?.kind === 'Secret' || credentialName.test(name),
  );
  const escaped = view.spec.env?.find(({ name, value }) => credentialName.test(name) && value?.includes('$$'));
  if (escaped !== undefined)
    return {
      details: `Kubernetes reduces \`$$\` in the value of \`${escaped.name}\` to \`$\`. Use a Secret, or double each \`$\`.`,
    };
  const found = firstCause(variables, (one) => (one.flaw === 'empty' ? asGuess(flawed(one)) : flawed(one)));
  if (found !== undefined) return found;
  const file = mountedFiles(view, context.related, 'Secret').find(
    ({ flaw }) => flaw !== undefined && flaw !== 'binary',
  );
  // Most programs trim the files that they read.
  return (
    file?.flaw && {
      details: `Key \`${file.key}\` of ${referenceName(file.source)} ${flaws[file.flaw]}`,
      isGuess: file.flaw === 'newline',
    }
  );
}

/** Joins rejected credentials, or an error that quotes a Secret's value, with the values that the container gets. */
export const credentialCause: Join = (symptom, failure) => {
  if (symptom.kind === 'refused') return serverRefusal(symptom, failure);
  const environment = environmentOf(failure.view, failure.context.related);
  if (symptom.kind === 'credentials') {
    const { handler } = failure;
    if (
      handler &&
      /NOAUTH|no password|password: NO|requires authentication/.test(symptom.line) &&
      !/\$/.test(handler.command.join(' '))
    )
      return {
        details: `The \`${handler.field}\` sends no password. Run it with \`sh -c\`, and pass the password from a variable.`,
      };
    const steps = [() => flawedCredential(environment, failure), () => serverMismatch(symptom, failure)];
    return firstCause(steps, (step) => step());
  }
  const other = serverMismatch(symptom, failure);
  if (other !== undefined) return other;
  // A line that ends with the value was probably cut by the value's own newline.
  const isQuoted = /\[redacted\](\\n|\s*$|\s['"]|%0A)|['"]\s\[redacted\]/i.test(symptom.line);
  return isQuoted || /header|unescaped|escaped|invalid userinfo/i.test(symptom.line)
    ? flawedCredential(environment, failure)
    : undefined;
};
