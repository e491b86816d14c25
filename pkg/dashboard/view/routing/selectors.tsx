import { doorKey, doorsOf, doorText, type Door } from '../../routing/entry-points.ts';
import type { Text } from '../../model/language.ts';
import type { Machine, ServiceSeen } from '../../model/model.ts';
import type { Page } from '../store.ts';
import { Select } from '../select.tsx';

/** Services with more letters than this together are a list to open. */
const lettersMax = 44;

const nameOf = ({ service: { metadata } }: ServiceSeen): string =>
  metadata.namespace === 'default' ? (metadata.name ?? '') : `${metadata.name}.${metadata.namespace}`;

interface ServiceChoiceProps {
  readonly page: Page;
  readonly services: readonly ServiceSeen[];
  readonly chosen: ServiceSeen;
}

export function ServiceChoice({ page, services, chosen }: ServiceChoiceProps) {
  if (services.map(nameOf).join('').length > lettersMax)
    return (
      <Select
        page={page}
        label={{ en: 'Service', ko: '서비스' }}
        value={chosen.id}
        options={services.map((service) => [service.id, nameOf(service)])}
        choose={(service) => page.choose({ service })}
      />
    );
  return (
    <div class="seg" role="group" aria-label={page.say({ en: 'Service', ko: '서비스' })}>
      {services.map((service) => (
        <button key={service.id} aria-pressed={service === chosen} onClick={() => page.choose({ service: service.id })}>
          {nameOf(service)}
        </button>
      ))}
    </div>
  );
}

/** Which port, which way in, and from or to which machine. */
export interface Entrance {
  readonly port: number;
  readonly door: Door;
  readonly machine: Machine;
}

interface EntranceChoiceProps {
  readonly page: Page;
  readonly service: ServiceSeen;
  readonly entrance: Entrance;
  readonly machines: readonly Machine[];
  readonly choose: (part: { readonly port?: number; readonly door?: string; readonly machine?: string }) => void;
}

/** Shows only what there is a choice of. */
export function EntranceChoice({ page, service, entrance, machines, choose }: EntranceChoiceProps) {
  const { port, door, machine } = entrance;
  const ports = service.service.spec.ports ?? [];
  const doors = doorsOf(service.service, port);
  const where: Text =
    door.kind === 'name'
      ? { en: 'The request starts on', ko: '요청이 시작되는 노드' }
      : { en: 'It comes to', ko: '요청이 닿는 노드' };
  return (
    <div class="p-entrance">
      {ports.length > 1 && (
        <Select
          page={page}
          label={{ en: 'Port', ko: '포트' }}
          value={String(port)}
          options={ports.map((one, i) => [String(i), `${one.name ?? ''} ${one.port}`.trim()])}
          choose={(value) => choose({ port: Number(value) })}
        />
      )}
      {doors.length > 1 && (
        <Select
          page={page}
          label={{ en: 'The way in', ko: '들어가는 길' }}
          value={doorKey(door)}
          options={doors.map((one) => [doorKey(one), page.say(doorText(one))])}
          choose={(value) => choose({ door: value })}
        />
      )}
      {machines.length > 1 && (
        <label>
          <small>{page.say(where)}</small>
          <Select
            page={page}
            label={where}
            value={machine.name}
            options={machines.map(({ name }) => [name, name])}
            choose={(value) => choose({ machine: value })}
          />
        </label>
      )}
    </div>
  );
}
