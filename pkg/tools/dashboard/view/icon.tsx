const paths = {
  play: 'M5 3.5v9l7-4.5z',
  pause: 'M5 3.5h2v9H5zM9 3.5h2v9H9z',
  back: 'M11 3.5v9L5.5 8zM4 3.5h1.3v9H4z',
  forward: 'M5 3.5v9L10.5 8zM10.7 3.5H12v9h-1.3z',
  close: 'M4 4l8 8M12 4l-8 8',
  moon: 'M12.5 9.8A5 5 0 0 1 6.2 3.5 5 5 0 1 0 12.5 9.8z',
  prompt: 'M3 5l3 3-3 3M8 11.5h5',
  find: 'M7 11.5a4.5 4.5 0 1 0 0-9 4.5 4.5 0 0 0 0 9zM10.5 10.5L14 14',
  save: 'M8 2.5v7M5 7l3 3 3-3M3 13h10',
  clock: 'M8 13.5a5.5 5.5 0 1 0 0-11 5.5 5.5 0 0 0 0 11zM8 5v3.2l2.2 1.4',
  book: 'M8 4.5C6.5 3.3 4.5 3 2.5 3v9.5c2 0 4 .3 5.5 1.5 1.5-1.2 3.5-1.5 5.5-1.5V3c-2 0-4 .3-5.5 1.5zV14',
  menu: 'M2.5 4h11M2.5 8h11M2.5 12h11',
  up: 'M4 10l4-4 4 4',
  down: 'M4 6l4 4 4-4',
  open: 'M2.5 12.5v-9h4l1.5 2h5.5v7z',
};

export type IconName = keyof typeof paths;

const filled: ReadonlySet<IconName> = new Set(['play', 'pause', 'back', 'forward']);

export function Icon({ name }: { readonly name: IconName }) {
  return (
    <svg viewBox="0 0 16 16" width="16" height="16" class={filled.has(name) ? '' : 'stroke'} aria-hidden="true">
      <path d={paths[name]} />
    </svg>
  );
}
