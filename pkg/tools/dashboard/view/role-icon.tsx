import type { Author, Role } from '../../history/change.ts';
import type { Text } from '../../diagnosis/model/language.ts';

/** The CSS class and color variable of each kind of author. */
export const styleOfRole: Readonly<Record<Role, string>> = {
  person: 'user',
  controller: 'ctl',
  scheduler: 'sch',
  node: 'kub',
  server: 'srv',
};

export const nameOfRole: Readonly<Record<Role, Text>> = {
  person: { en: 'Users', ko: '사용자' },
  controller: { en: 'Controllers', ko: '컨트롤러' },
  scheduler: { en: 'Scheduler', ko: '스케줄러' },
  node: { en: 'Kubelets', ko: 'kubelet' },
  server: { en: 'API server', ko: 'API 서버' },
};

/** The shape identifies the author. A failure replaces the author's color. */
export function RoleIcon({ role, isFailure = false }: { readonly role: Role; readonly isFailure?: boolean }) {
  return <i class={`role-icon ${styleOfRole[role]}${isFailure ? ' failure' : ''}`} aria-hidden="true" />;
}

/** Returns the display name of an author. */
export function authorText({ role, name }: Author): Text {
  if (role === 'server' && name === '') return { en: 'An unknown author', ko: '알 수 없는 작성자' };
  if (role === 'scheduler' || name === '') return nameOfRole[role];
  return { en: name, ko: name.replace(/ controller$/, ' 컨트롤러') };
}
