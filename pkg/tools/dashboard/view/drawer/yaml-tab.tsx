import { useMemo, useState } from 'preact/hooks';
import type { ApiObject } from '../../../../client/resource.ts';
import { isSecret, objectYaml } from '../../model/object-yaml.ts';
import { CopyButton } from '../copy-button.tsx';
import type { Store } from '../store.ts';
import { highlightYaml } from './highlight-yaml.tsx';

export function YamlTab({ store, object }: { readonly store: Store; readonly object: ApiObject }) {
  const [reveal, setReveal] = useState(false);
  const text = useMemo(() => objectYaml(object, reveal), [object, reveal]);
  const content = useMemo(() => highlightYaml(text), [text]);
  return (
    <>
      <div class="yaml-tools">
        {isSecret(object) && (
          <label class="check">
            <input
              type="checkbox"
              checked={reveal}
              onChange={({ currentTarget }) => setReveal(currentTarget.checked)}
            />
            {store.t({ en: 'Show Secret data', ko: '시크릿 데이터 표시' })}
          </label>
        )}
        <CopyButton store={store} text={text} />
      </div>
      <pre class="yaml">{content}</pre>
    </>
  );
}
