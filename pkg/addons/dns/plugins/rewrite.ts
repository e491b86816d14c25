import { RE2JS } from 're2js';
import type { NamePattern, RewriteRule } from '../corefile/rewrite-options.ts';
import { failedReply, mapRecords, withQuestion, type DnsRecord, type Query, type Reply } from '../message.ts';
import { isName } from '../names.ts';
import { mapReply, type Plugin } from './plugin.ts';

type NameRule = Extract<RewriteRule, { readonly kind: 'name' }>;
type NameChange = (name: string) => string | undefined;

/** Resolves another name or type than the client requested, and restores the expected names in the answer. */
export function rewritePlugin(rules: readonly RewriteRule[]): Plugin {
  const steps = rules.map((rule) => ({
    rule,
    change: rule.kind === 'name' ? nameChange(rule) : undefined,
    answer: rule.kind === 'name' ? answerChange(rule) : undefined,
  }));
  return (next) => (query) => {
    let rewritten = query;
    const backwards: ((reply: Reply) => Reply)[] = [];
    for (const { rule, change, answer } of steps) {
      const before = rewritten;
      if (rule.kind === 'type') {
        if (rewritten.question.type !== rule.from) continue;
        rewritten = withQuestion(rewritten, rewritten.question.name, rule.to);
      } else {
        const name = change?.(rewritten.name);
        if (name === undefined) continue;
        if (!isName(name)) return failedReply('SERVFAIL');
        rewritten = withQuestion(rewritten, name, rewritten.question.type);
        const after = rewritten;
        if (answer !== undefined) backwards.unshift((reply) => answer(reply, before, after));
      }
      if (rule.last) break;
    }
    return rewritten === query
      ? next(query)
      : mapReply(next(rewritten), (reply) => backwards.reduce((changed, step) => step(changed), reply));
  };
}

/** Returns the function that applies a rule to a name; it returns undefined when the rule does not match. */
function nameChange({ match, from, to }: NameRule): NameChange {
  switch (match) {
    case 'exact':
      return (name) => (name === from ? to : undefined);
    case 'prefix':
      return (name) => (name.startsWith(from) ? to + name.slice(from.length) : undefined);
    case 'suffix':
      return (name) => (name.endsWith(from) ? name.slice(0, name.length - from.length) + to : undefined);
    case 'substring':
      return (name) => (name.includes(from) ? name.replaceAll(from, () => to) : undefined);
    case 'regex':
      return patternChange({ from, to });
  }
}

/** Uses RE2 like upstream, so that matching takes linear time for any pattern. */
function patternChange({ from, to }: NamePattern): NameChange {
  const pattern = RE2JS.compile(from, RE2JS.CASE_INSENSITIVE);
  return (name) => {
    const matcher = pattern.matcher(`${name}.`);
    if (!matcher.find()) return undefined;
    const text = to.replace(/\{(\d+)\}/g, (_, group: string) =>
      Number(group) <= matcher.groupCount() ? (matcher.group(Number(group)) ?? '') : '',
    );
    return text.endsWith('.') ? text.slice(0, -1) : text;
  };
}

function answerChange(rule: NameRule): (reply: Reply, before: Query, after: Query) => Reply {
  const names = rule.answerNames.map(patternChange);
  const values = rule.answerValues.map(patternChange);
  const back =
    rule.restore && rule.match === 'suffix' ? nameChange({ ...rule, from: rule.to, to: rule.from }) : undefined;
  return (reply, before, after) => {
    const nameOf = (name: string): string => {
      const lower = name.toLowerCase();
      if (rule.restore && lower === after.name) return before.question.name;
      return back?.(lower) ?? firstOf(names, lower) ?? name;
    };
    return mapRecords(reply, (record) =>
      withValue({ ...record, name: nameOf(record.name) }, (value) => firstOf(values, value.toLowerCase()) ?? value),
    );
  };
}

function firstOf(changes: readonly NameChange[], name: string): string | undefined {
  for (const change of changes) {
    const changed = change(name);
    if (changed !== undefined) return changed;
  }
  return undefined;
}

function withValue(record: DnsRecord, change: (name: string) => string): DnsRecord {
  switch (record.type) {
    case 'CNAME':
    case 'DNAME':
    case 'NS':
    case 'PTR':
      return { ...record, data: change(record.data) };
    case 'SRV':
      return { ...record, data: { ...record.data, target: change(record.data.target) } };
    case 'MX':
      return { ...record, data: { ...record.data, exchange: change(record.data.exchange) } };
    default:
      return record;
  }
}
