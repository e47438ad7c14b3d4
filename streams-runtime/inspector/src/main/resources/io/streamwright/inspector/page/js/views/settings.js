// The settings that the application was given. The server hides secrets.

import {get} from '../api.js';
import {byId} from '../dom.js';
import {Table} from '../table.js';

const table = new Table(byId('settings'), [
  {title: 'Setting', style: 'mono', cell: ([name]) => name},
  {title: 'Value', style: 'wide data', cell: ([, value]) => value},
]);

let settings;

export async function refresh() {
  settings ??= await get('settings');
  table.show(Object.entries(settings), '');
}
