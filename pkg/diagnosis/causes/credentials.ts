import { claimNames } from '../../api/volumes.ts';
import { configuredAddresses, podsOfService, serviceAt } from './destinations.ts';
import { asGuess, firstCause, type Cause, type Failure, type Join } from './failure.ts';
import { mountedFiles, referenceName } from './mounts.ts';
import type { Symptom } from './symptoms.ts';
import {
  effectiveVariables,
  environmentOf,
  flawed,
  flaws,
  variableName,
  type Environment,
  type Variable,
} from './variables.ts';

const credentialName = /pass|pwd|secret|token|key|user|auth|credential/i;

function flawedCredential(environment: Environment, { view, context }: Failure): Cause | undefined {
  const variables = effectiveVariables(environment).filter(
    ({ name, source }) => source?.kind === 'Secret' || credentialName.test(name),
  );
  const found = firstCause(variables, (one) => (one.flaw === 'empty' ? asGuess(flawed(one)) : flawed(one)));
  if (found !== undefined) return found;
  const file = mountedFiles(view, context.related, 'Secret').find(({ flaw }) => flaw !== undefined);
  // Most programs trim the files that they read.
  return (
    file?.flaw && {
      details: `Key \`${file.key}\` of ${referenceName(file.source)} ${flaws[file.flaw]}`,
      isGuess: file.flaw === 'newline',
    }
  );
}

const passwordsOf = (environment: Environment): readonly Variable[] =>
  effectiveVariables(environment).filter(
    ({ name }) => /(pass(word|wd)?|pwd|_auth)$/i.test(name) && !/empty/i.test(name),
  );

/** Compares the container's passwords with those of the pods behind a Service that it uses. */
function otherPassword({ addresses }: Symptom, environment: Environment, { view, context, workload }: Failure) {
  const { related } = context;
  const own = passwordsOf(environment);
  const services = new Set(
    [...addresses, ...configuredAddresses(view, related)].flatMap(
      ({ host }) => serviceAt(host, workload.namespace, related) ?? [],
    ),
  );
  return firstCause(services, (service): Cause | undefined => {
    const [pod] = podsOfService(service, related) ?? [];
    if (pod === undefined || pod.metadata.uid === view.pod.pod.metadata.uid) return undefined;
    const theirs = (pod.spec?.containers ?? []).flatMap((spec) =>
      passwordsOf(environmentOf({ spec, pod: { pod } }, related)),
    );
    const [mine, other] = [own[0], theirs[0]];
    if (other === undefined || [...own, ...theirs].some(({ hash }) => hash === undefined)) return undefined;
    const server = `the pods of Service \`${service.metadata.name}\``;
    if (mine === undefined)
      return { details: `It has no password variable, but ${server} have ${variableName(other)}.`, isGuess: true };
    if (!own.some(({ hash }) => theirs.some((one) => one.hash === hash)))
      return {
        details: `The value of ${variableName(mine)} differs from that of ${variableName(other)} in ${server}.`,
        isGuess: services.size > 1,
      };
    const [claim] = claimNames(pod);
    return claim === undefined
      ? undefined
      : {
          details: `The spec of ${server} has the same password, but a database keeps the one with which its volume (claim \`${claim}\`) was initialized.`,
          isGuess: true,
        };
  });
}

/** Joins rejected credentials, or an error that quotes a Secret's value, with the values that the container gets. */
export const credentialCause: Join = (symptom, failure) => {
  const environment = environmentOf(failure.view, failure.context.related);
  if (symptom.kind === 'credentials') {
    const steps = [() => flawedCredential(environment, failure), () => otherPassword(symptom, environment, failure)];
    return firstCause(steps, (step) => step());
  }
  // A line that ends with the value was probably cut by the value's own newline.
  const isQuoted = /\[redacted\](\\n|\s*$|\s['"]|%0A)|['"]\s\[redacted\]/i.test(symptom.line);
  return isQuoted || /header/i.test(symptom.line) ? flawedCredential(environment, failure) : undefined;
};
