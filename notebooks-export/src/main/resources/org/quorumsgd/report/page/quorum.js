/*
 * What all pages share. Whatever a user has named enters them as text nodes only. Where the data come
 * from, and where links lead, is the source's to say:
 *   live            whether a run may still go on
 *   id()            the run that the page is of; ids(): those to compare, none for the first ones
 *   runs()          a promise of {runs: [run without its rounds]}
 *   run(id, query)  a promise of a run, null where there is nothing new; query: {points, seen, from, to}
 *   shown(run)      is told of the run that a page has drawn; may be left out
 *   state(run)      its status in words
 *   links           addresses, or null where there is none: run(run), runs(), comparison(runs); of(run): [[text, address, file name if it is one to keep]];
 *                   batch(), where runs() names one; job(number), left out where there are no jobs
 */
'use strict';

const Quorum = (() => {
  const main = document.getElementById('quorum');
  let source;
  const POLL_MILLIS = 2000;

  // ---- Small things

  function el(tag, attributes, ...children) {
    const node = document.createElement(tag);
    for (const [name, value] of Object.entries(attributes ?? {})) {
      if (name.startsWith('on')) node.addEventListener(name.slice(2), value);
      else if (value != null) node.setAttribute(name, value);
    }
    node.append(...children.filter(child => child != null));
    return node;
  }

  function svg(tag, attributes, ...children) {
    const node = document.createElementNS('http://www.w3.org/2000/svg', tag);
    Object.entries(attributes ?? {}).forEach(([name, value]) => node.setAttribute(name, value));
    node.append(...children);
    return node;
  }

  const colour = index => getComputedStyle(main).getPropertyValue('--' + index).trim();

  function format(value, digits = 5) {
    if (!Number.isFinite(value)) return '–';
    if (Number.isInteger(value) && Math.abs(value) < 1e9) return value.toLocaleString('en');
    const size = Math.abs(value);
    return size !== 0 && (size < 1e-4 || size >= 1e6) ? value.toExponential(digits - 2) : String(+value.toPrecision(digits));
  }

  /** As all files of a run have it, whoever reads it wherever. */
  const time = millis => new Date(millis).toISOString().replace('T', ' ').slice(0, 16) + ' UTC';

  function duration(seconds) {
    if (!Number.isFinite(seconds)) return '–';
    const whole = Math.round(seconds);
    const [hours, minutes] = [Math.floor(whole / 3600), Math.floor(whole / 60) % 60];
    return hours ? `${hours} h ${minutes} min` : minutes ? `${minutes} min ${whole % 60} s` : `${whole} s`;
  }

  function configurationOf(text) {
    const values = new Map();
    let section = '';
    for (const line of text.split('\n')) {
      const open = line.match(/^(\S+) \{$/);
      const pair = line.match(/^\s*(\S+) = (.*)$/);
      if (open) section = open[1] + '.';
      else if (line === '}') section = '';
      else if (pair) values.set(section + pair[1], pair[2]);
    }
    return values;
  }

  const state = run => source.state(run);
  /** Runs of a batch are called by their ids everywhere. */
  const titleOf = run => run.name || run.id;
  const idBeside = run => (titleOf(run) === run.id ? '' : run.id);
  const roundOf = run => run.latest.round ?? 0;
  const roundsPerSecond = run => roundOf(run) / run.latest.wall_seconds;
  const link = (address, ...text) => (address == null ? el('span', null, ...text) : el('a', {href: address}, ...text));
  const stateMark = run => el('span', {class: 'state ' + run.status, title: run.failure || null}, state(run));
  // A steered run may come to have more rounds than it planned.
  const allRounds = run => Math.max(run.rounds, roundOf(run));
  const progressBar = run => el('progress', {max: allRounds(run) || 1, value: roundOf(run), 'aria-label': 'rounds done'});

  const PULLS = {
    'qsgd': 'each pulled to the centre of mass of all',
    'easgd': 'each pulled to a low-pass filter of their centre of mass',
    'sd-qsgd': 'each pulled to a mean that favours the more successful',
    'spectral': 'each beginning at a flattened and stretched mean',
    'none': 'not coupled',
  };
  /** The same where agents wait for nobody. */
  const COMMITS = {
    'qsgd': 'pulled to the running mean of their commits',
    'easgd': 'pulled to a centre that each exchanges with alone',
    'downpour': 'commits added to the centre',
    'mdownpour': 'commits added to the centre with momentum',
    'agn': 'commits divided by their steps',
    'adag': 'commits damped where the centre has moved since the pull',
    'dynsgd': 'commits divided by staleness + 1',
    'staleness-aware': 'commits divided by their staleness',
    'worst-case': 'commits divided by the largest staleness so far + 1',
    'worst-case-decay': 'commits divided by the largest staleness so far + 1 and by their number',
    'gem': 'commits scaled to the energy of one agent’s momentum',
    'dasgd': 'gradients sent to each other, without a parameter server',
  };

  const valuesOf = run => (run.configuration ? configurationOf(run.configuration) : new Map());
  const clockOf = run => (valuesOf(run).get('clock') ?? 'none');

  function howOften(period, clock) {
    const steps = period === '1' ? 'every step' : `every ${period} steps`;
    return clock !== 'none' ? `after ${steps}` : period === '1' ? `at ${steps}` : steps;
  }

  function inWords(run) {
    const values = valuesOf(run);
    const period = values.get('coupling.period');
    const clock = clockOf(run);
    return [
      `${run.algorithm.includes('.') ? run.algorithm : run.algorithm.toUpperCase()}: ${run.agents} agents${values.get('groups') > 1 ? ` in ${values.get('groups')} groups` : ''}`,
      ...(clock === 'none' ? [values.get('groups') > 1 ? PULLS[run.algorithm]?.replace('of all', 'of its group') : PULLS[run.algorithm]] : [`asynchronously${clock === 'virtual' ? ' on a virtual clock' : ''}`, COMMITS[run.algorithm]]),
      period && !['none', 'dasgd'].includes(run.algorithm) && howOften(period, clock) + (['spread', 'quadratic'].includes(values.get('coupling.period-rule')) ? ' on average' : ''),
      values.get('optimiser.name'), `${run.parameters.toLocaleString('en')} parameters`,
    ].filter(Boolean).join(', ');
  }

  // ---- Tables

  /** columns: [{key, label, text, cell(row) -> node}], rows: objects; order: keeps the reader's {key, sign}. */
  class SortedTable {
    constructor(host, columns, label, order = {}) {
      this.columns = columns;
      this.chosen = order;
      this.most = Infinity; // rows that are shown, the first in their order
      this.head = el('tr', null, ...columns.map(column => el('th', {scope: 'col', class: column.text ? 'text' : null, 'data-key': column.key},
        el('button', {type: 'button', onclick: () => this.sort(column)}, column.label))));
      this.body = el('tbody');
      host.append(el('div', {class: 'scroll', tabindex: 0, role: 'region', 'aria-label': label},
        el('table', {class: 'rows'}, el('thead', null, this.head), this.body)));
    }

    sort({key}) {
      Object.assign(this.chosen, {key, sign: this.chosen.key === key ? -this.chosen.sign : 1});
      this.show(this.rows);
    }

    show(rows) {
      this.rows = rows;
      const sorted = [...rows];
      const {key, sign} = this.chosen;
      if (key) {
        this.columns.forEach((each, at) => this.head.children[at].setAttribute('aria-sort', each.key !== key ? 'none' : sign > 0 ? 'ascending' : 'descending'));
        sorted.sort((a, b) => (a[key] == null) - (b[key] == null) || sign * (a[key] > b[key] ? 1 : a[key] < b[key] ? -1 : 0));
      }
      this.body.replaceChildren(...sorted.slice(0, this.most).map(row => el('tr', null, ...this.columns.map(column =>
        el('td', {class: column.text ? 'text' : null, 'data-key': column.key}, column.cell ? column.cell(row) : format(row[column.key]))))));
    }
  }

  function tiles(pairs) {
    return pairs.filter(([, value]) => value != null && value !== '–')
      .map(([name, value]) => el('div', null, el('dt', null, name), el('dd', {'data-tile': name}, value)));
  }

  const lasting = run => run.alarms.filter(alarm => alarm.to == null);

  // ---- The clock

  const trouble = el('p', {id: 'quorum-trouble', class: 'warning', role: 'alert'});

  function tell(error) {
    trouble.textContent = error.message;
    main.prepend(trouble);
  }

  /** Calls again as long as there may be something new, also in the background: the application does not outlast its last state by much. */
  async function repeatedly(load) {
    for (let answered = Date.now(); ;) {
      try {
        const goesOn = await load();
        answered = Date.now();
        trouble.remove();
        main.classList.remove('outdated');
        if (!goesOn) return;
      } catch (error) {
        main.classList.toggle('outdated', Boolean(error.isSilence));
        tell(error.isSilence ? new Error(`The application has ended, or no longer answers. This is its state of ${time(answered)}. `
          + 'The History Server and the reports have the last one.') : error);
      }
      await new Promise(wake => setTimeout(wake, POLL_MILLIS));
    }
  }

  // ---- What outlasts a redraw

  let focused = null; // {node, name, ancestors}
  const nameOf = node => [node.tagName, node.ariaLabel ?? node.getAttribute('href') ?? node.textContent].join();

  main.addEventListener('focusin', ({target: node}) => {
    focused = {node, name: nameOf(node), ancestors: []};
    for (let above = node.parentElement; above; above = above.parentElement) focused.ancestors.push(above);
  });
  // A node that is being removed loses the focus too, and is gone afterwards.
  main.addEventListener('focusout', ({target: node}) => queueMicrotask(() => {
    if (focused?.node === node && node.isConnected && document.activeElement !== node) focused = null;
  }));
  new MutationObserver(() => {
    if (!focused || focused.node.isConnected) return;
    const {node, name, ancestors} = focused;
    focused = null;
    [...ancestors.find(each => each.isConnected).querySelectorAll(node.localName)].find(each => nameOf(each) === name)?.focus({preventScroll: true});
  }).observe(main, {childList: true, subtree: true});

  /** Makes any element a button for the keyboard, which then clicks it. */
  function pressable(node) {
    node.setAttribute('tabindex', 0);
    node.setAttribute('role', 'button');
    node.addEventListener('keydown', event => {
      if (event.key !== 'Enter' && event.key !== ' ') return;
      event.preventDefault();
      node.dispatchEvent(new MouseEvent('click', {bubbles: true}));
    });
    return node;
  }

  /** Fills an object with what it held when the reader last left the page of this title. */
  function remember(name, choices) {
    const key = [location.pathname, document.title, name].join();
    try {
      Object.assign(choices, JSON.parse(sessionStorage.getItem(key)));
      addEventListener('pagehide', () => sessionStorage.setItem(key, JSON.stringify(choices)));
    } catch {
      // A sandboxed frame has no storage.
    }
    return choices;
  }

  /** Runs the function that draws a page. */
  async function show(page, from) {
    source = from;
    try {
      await page(from);
    } catch (error) {
      tell(error);
    }
  }

  return {
    show, main, el, svg, colour, format, time, duration, configurationOf, valuesOf, clockOf, inWords, state, stateMark, titleOf, idBeside, roundOf, allRounds,
    roundsPerSecond, progressBar, link, lasting, SortedTable, tiles, tell, repeatedly, pressable, remember,
  };
})();
