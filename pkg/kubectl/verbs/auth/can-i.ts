import type { SelfSubjectAccessReview, SelfSubjectRulesReview } from '../../../generated/types/authorization-v1.ts';
import type { PolicyRule } from '../../../generated/types/rbac-v1.ts';
import type { Call, Command } from '../../command.ts';
import { ruleRows, ruleTitles } from '../../describe/role.ts';
import { Failure } from '../../failure.ts';
import { on, text } from '../../flags/flag.ts';
import { tableText } from '../../output/table-text.ts';
import { findKind } from '../../server/kind.ts';

const reviews = '/apis/authorization.k8s.io/v1';
const resourceVerbs =
  'get list watch create update patch delete deletecollection use bind impersonate * approve sign escalate attest'.split(
    ' ',
  );
const pathVerbs = 'get put post head options delete patch *'.split(' ');
/** Resources that are used for impersonation but are not in discovery. */
const virtualResources = ['users', 'groups'];

/** Builds the attributes of the access review. Unknown verbs and resources only cause a warning. */
async function attributesOf(call: Call, verb: string, subject: string): Promise<object> {
  const { flags, server, terminal, namespace } = call;
  const warn = (warning: string): void => terminal.err(`Warning: ${warning}\n\n`);
  if (subject.startsWith('/')) {
    if (flags.has('subresource')) throw new Failure('error: --subresource can not be used with NonResourceURL');
    if (!pathVerbs.includes(verb)) warn(`verb '${verb}' is not a known verb`);
    return { nonResourceAttributes: { verb, path: subject } };
  }
  const at = subject.indexOf('/');
  const [word, name] = at < 0 ? [subject, ''] : [subject.slice(0, at), subject.slice(at + 1)];
  const kind = word === '*' ? undefined : findKind(await server.kinds(), word);
  if (kind === undefined && word !== '*' && !virtualResources.includes(word)) {
    const [plural = '', ...group] = word.toLowerCase().split('.');
    warn(
      `the server doesn't have a resource type '${plural}'${group.length > 0 ? ` in group '${group.join('.')}'` : ''}`,
    );
  }
  if (kind?.namespaced === false && !flags.on('all-namespaces'))
    warn(`resource '${kind.plural}' is not namespace scoped${kind.group === '' ? '' : ` in group '${kind.group}'`}`);
  if (!resourceVerbs.includes(verb) && !flags.on('all-namespaces')) warn(`verb '${verb}' is not a known verb`);
  const resourceAttributes = {
    namespace: flags.on('all-namespaces') ? '' : namespace,
    verb,
    group: kind?.group ?? '',
    resource: kind?.plural ?? word,
    subresource: flags.text('subresource', ''),
    name,
  };
  return { resourceAttributes };
}

async function listRules({ flags, server, terminal, namespace }: Call): Promise<void> {
  if (flags.args.length > 0) throw new Failure('error: list option must be specified with no arguments');
  if (['quiet', 'all-namespaces', 'subresource'].some((name) => flags.has(name)))
    throw new Failure(
      "error: list option can't be specified with neither quiet, all-namespaces nor subresource options",
    );
  const { status } = await server.json<SelfSubjectRulesReview>('POST', `${reviews}/selfsubjectrulesreviews`, {
    body: { apiVersion: 'authorization.k8s.io/v1', kind: 'SelfSubjectRulesReview', spec: { namespace } },
  });
  if (status?.incomplete === true)
    terminal.err(`Warning: the list may be incomplete: ${status.evaluationError ?? ''}\n`);
  const rules = [...(status?.resourceRules ?? []), ...(status?.nonResourceRules ?? [])] as readonly PolicyRule[];
  terminal.out(tableText([...(flags.on('no-headers') ? [] : [ruleTitles]), ...ruleRows(rules)]));
}

async function run(call: Call): Promise<number | undefined> {
  const { flags, server, terminal } = call;
  if (flags.on('list')) {
    await listRules(call);
    return undefined;
  }
  const [verb = '', subject = ''] = flags.args;
  if (flags.args.length !== 2)
    throw new Failure(
      "error: you must specify two arguments: verb resource or verb resource/resourceName.\nSee 'kubectl auth can-i -h' for help and examples.",
    );
  if (flags.on('no-headers')) throw new Failure('error: --no-headers cannot be set without --list specified');
  const spec = await attributesOf(call, verb, subject);
  const { status } = await server.json<SelfSubjectAccessReview>('POST', `${reviews}/selfsubjectaccessreviews`, {
    body: { apiVersion: 'authorization.k8s.io/v1', kind: 'SelfSubjectAccessReview', spec },
  });
  const isAllowed = status?.allowed === true;
  const reasons = [status?.reason, status?.evaluationError].filter((reason) => reason !== undefined && reason !== '');
  if (!flags.on('quiet')) terminal.out(isAllowed ? 'yes\n' : `${['no', ...reasons].join(' - ')}\n`);
  return isAllowed ? undefined : 1;
}

export const canI: Command = {
  summary: 'Check whether an action is allowed',
  usage: 'VERB [TYPE | TYPE/NAME | NONRESOURCEURL]',
  flags: { 'all-namespaces': on('A'), list: on(), 'no-headers': on(), quiet: on('q'), subresource: text() },
  run,
};
