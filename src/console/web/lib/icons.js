// Line icons on a 16 x 16 grid.
const circle = 'M8 1.7a6.3 6.3 0 1 0 .01 0z';
const paths = {
  overview: 'M1.5 8.5h3l2-5.5 3 10 2-4.5h3',
  topics: 'M2 3.5h12M2 8h7m2.5 0H14M2 12.5h3m2.5 0H14',
  groups: 'M6 2.5a2.5 2.5 0 1 0 .01 0M1.5 13.5c.5-4.5 8.5-4.5 9 0M11 3c2 .5 2 3.5 0 4m1.5 3q1.7 1 2 3.5',
  schemas: 'M6 2C2 2 6 8 2 8c4 0 0 6 4 6m4-12c4 0 0 6 4 6-4 0 0 6-4 6',
  security: 'M8 1.5l5.5 2V8q0 4-5.5 6.5Q2.5 12 2.5 8V3.5z',
  cluster: 'M2 2h12v5H2zM2 9h12v5H2zM4.5 4.5H5m-.5 7H5',
  links: 'M6.5 9.5l3-3M7 4.5l1.3-1.3a3.2 3.2 0 0 1 4.5 4.5L11.5 9M9 11.5l-1.3 1.3a3.2 3.2 0 0 1-4.5-4.5L4.5 7',
  events: `${circle}M8 4.5V8l2.5 1.5`,
  ok: `${circle}M5.3 8.2l1.9 1.9 3.5-4`,
  info: `${circle}M8 5v.01M8 7.5V11`,
  danger: `${circle}M8 5v3.5M8 11v.01`,
  warning: 'M8 2l6.5 11.5h-13zM8 6.5V9m0 2.3v.01',
  lock: 'M3 7h10v7H3zM5 7V5a3 3 0 0 1 6 0v2',
  user: 'M8 2a2.7 2.7 0 1 0 .01 0M2.5 14c1-5.5 10-5.5 11 0',
  empty: 'M2 9l2-6h8l2 6v4H2zh3.5l1 1.5h3l1-1.5H14',
  search: 'M7 2.5a4.5 4.5 0 1 0 .01 0M10.5 10.5L14 14',
  plus: 'M8 3v10M3 8h10',
  close: 'M4 4l8 8m0-8l-8 8',
  edit: 'M11 2l3 3-8 8-4 1 1-4z',
  trash: 'M2.5 4h11M6 4V2h4v2M4 4l.5 10h7L12 4',
  copy: 'M5.5 5.5H14V14H5.5zM10.5 3V2H2v8.5h1',
  download: 'M8 2v8M4.5 7L8 10.5 11.5 7M2.5 14h11',
  send: 'M14 2L2 6.5 7 9l2.5 5zL7 9',
  refresh: 'M13.5 9A5.5 5.5 0 1 1 13 5.5M13.5 2v3.7H10',
  play: 'M4.5 2.5L13 8l-8.5 5.5z',
  pause: 'M5.5 3v10m5-10v10',
  left: 'M10 4L6 8l4 4',
  right: 'M6 4l4 4-4 4',
  down: 'M4 6l4 4 4-4',
  menu: 'M2 4h12M2 8h12M2 12h12',
  exit: 'M6 2.5H2.5v11H6M6.5 8H14m-3-3l3 3-3 3',
  system: 'M2 3h12v8H2zM5.5 14h5',
  light: 'M8 5.3a2.7 2.7 0 1 0 .01 0M8 1v1m0 12v1M1 8h1m12 0h1M3 3l.8.8m8.4 8.4l.8.8M3 13l.8-.8m8.4-8.4L13 3',
  dark: 'M7 2a6 6 0 1 0 7 7 5 5 0 0 1-7-7',
};

/** @typedef {keyof typeof paths} IconName */

/** @param {IconName} name */
export function icon(name) {
  const svg = document.createElementNS('http://www.w3.org/2000/svg', 'svg');
  svg.setAttribute('class', 'icon');
  svg.setAttribute('viewBox', '0 0 16 16');
  svg.setAttribute('aria-hidden', 'true');
  svg.appendChild(document.createElementNS(svg.namespaceURI, 'path')).setAttribute('d', paths[name]);
  return svg;
}
