import type { Text } from '../../../diagnosis/model/language.ts';
import type { Refusal, RefusalCheck } from '../../source/history-transport.ts';
import { labels } from '../labels.ts';
import { forbiddenText, gapText, isBeforeHistory, beforeHistoryText } from '../notices.tsx';
import type { Store } from '../store.ts';

const oneNamespaceText = (namespace: string): Text => ({
  en: `The dashboard has the history only of namespace \`${namespace}\`.`,
  ko: `대시보드에는 \`${namespace}\` 네임스페이스의 이력만 있습니다.`,
});

/** Returns the check that keeps kubectl from listing what the dashboard does not know at the cursor. */
export function historyRefusal(store: Store): RefusalCheck {
  const { gap, isLoading } = store.snapshot();
  const { forbidden, namespace: loadedNamespace } = store.source.connection();
  const isTooEarly = isBeforeHistory(store);
  const refusal = (reason: Refusal['reason'], text: Text): Refusal => ({ reason, message: store.t(text) });
  return ({ resource, isNamespaced, namespace }) => {
    if (gap !== undefined) return refusal('ServiceUnavailable', gapText(gap));
    if (isLoading) return refusal('ServiceUnavailable', labels.loading);
    if (isTooEarly) return refusal('ServiceUnavailable', beforeHistoryText);
    if (forbidden.has(resource)) {
      return refusal('Forbidden', forbiddenText([resource], isNamespaced ? loadedNamespace : undefined));
    }
    if (isNamespaced && loadedNamespace !== undefined && namespace !== loadedNamespace) {
      return refusal('Forbidden', oneNamespaceText(loadedNamespace));
    }
    return undefined;
  };
}
