import type { ComponentChildren } from 'preact';
import type { Text } from '../../../diagnosis/model/language.ts';
import type { Store } from '../store.ts';

export type Field = readonly [label: Text, value: ComponentChildren];

const isEmpty = (value: ComponentChildren): boolean => !value || (Array.isArray(value) && value.length === 0);

/** A list of labeled values. Empty values are left out. */
export function Fields({ store, fields }: { readonly store: Store; readonly fields: readonly Field[] }) {
  return (
    <dl class="fields">
      {fields
        .filter(([, value]) => !isEmpty(value))
        .map(([label, value]) => (
          <div key={label.en}>
            <dt>{store.t(label)}</dt>
            <dd>{value}</dd>
          </div>
        ))}
    </dl>
  );
}
