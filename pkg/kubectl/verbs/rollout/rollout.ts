import type { Command } from '../../command.ts';
import { history } from './history.ts';
import { pause, restart, resume } from './pause-resume-restart.ts';
import { status } from './status.ts';
import { undo } from './undo.ts';

export const rollout: Command = {
  summary: 'Manage the rollout of a resource',
  flags: {},
  commands: { history, pause, restart, resume, status, undo },
};
