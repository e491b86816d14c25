import type { Text } from '../model/language.ts';
import type { DataReference, Related } from '../model/related.ts';
import { similarName } from '../model/similar-name.ts';
import { codeList, text } from './problem.ts';

/** Looks for a missing ConfigMap or Secret as the other kind, under a similar name, and in other namespaces. */
export function lookalike({ kind, name }: DataReference, namespace: string, related: Related): Text | undefined {
  const otherKind = kind === 'Secret' ? 'ConfigMap' : 'Secret';
  const [own = [], others = [], namesakes = []] = [
    related.find(kind, { namespace }),
    related.find(otherKind, { namespace, name }),
    related.find(kind, { name }),
  ];
  if (others.length > 0)
    return text(
      `\`${name}\` is a ${otherKind}, not a ${kind}.`,
      `\`${name}\`의 종류는 ${otherKind}입니다(필요한 종류: ${kind}).`,
    );
  const similar = similarName(
    name,
    own.map((one) => one.name),
  );
  if (similar !== undefined)
    return text(
      `The namespace has the similar ${kind} \`${similar}\`.`,
      `네임스페이스에 있는 비슷한 ${kind}: \`${similar}\`.`,
    );
  const namespaces = codeList(namesakes.slice(0, 3).map((one) => one.namespace));
  return namespaces === ''
    ? undefined
    : text(
        `A ${kind} of that name is in namespace ${namespaces}.`,
        `같은 이름의 ${kind} 오브젝트가 ${namespaces} 네임스페이스에 있습니다.`,
      );
}
