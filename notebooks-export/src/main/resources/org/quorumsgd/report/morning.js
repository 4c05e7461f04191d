/* The top of a comparison: what a person who comes in the morning asks, answered in the order in which it is asked. */
'use strict';

const Morning = (() => {
  const {el, format, duration, SortedTable} = Quorum;
  const SHOWN = 5;
  const MOST_ROWS = 30;
  const link = (address, text) => (address == null ? text : el('a', {href: address}, text));
  const section = (name, title, ...content) => el('section', {id: 'quorum-' + name}, el('h3', null, title), ...content);

  /** A few entries, the rest behind a click. */
  function list(entries) {
    const rest = entries.slice(SHOWN);
    return el('div', null, el('ul', null, ...entries.slice(0, SHOWN)),
      rest.length ? el('details', null, el('summary', null, `${rest.length} more`), el('ul', null, ...rest)) : null);
  }

  // ---- In words

  const arrows = text => text.replaceAll(' -> ', ' → ');

  /** Runs that ended early for one reason. */
  function ending({status, reason, runs}) {
    const names = runs.flatMap(([run, page]) => [' ', el('span', {class: 'run'}, link(page, run))]);
    const rest = names.slice(2 * SHOWN);
    return el('li', null, el('span', {class: 'state ' + status}, runs.length > 1 ? `${runs.length} ${status}` : status), ...names.slice(0, 2 * SHOWN),
      rest.length ? el('details', null, el('summary', null, `${rest.length / 2} more`), ...rest) : el('br'), reason);
  }

  function answers(data) {
    const [first, ...others] = data.verdict;
    const {nights} = data;
    return el('div', {class: 'answers'},
      section('verdict', 'Which is best', el('p', {class: 'first'}, first), ...others.map(text => el('p', null, text))),
      section('next', 'What next',
        nights?.findings.some(({kind}) => kind === 'worse') ? el('p', {class: 'first'}, 'First find out what made tonight worse than last night.') : null,
        el('p', {class: 'first'}, data.next, data.command ? ':' : '.'), data.command ? command(data.command) : null),
      section('early', 'What went wrong', data.early.length ? list(data.early.map(ending))
        : el('p', null, 'Nothing: every run is done.')),
      data.warnings.length ? section('warnings', 'Warnings', list(data.warnings.map(text => el('li', null, text)))) : null,
      nights ? section('changes', 'What changed since last night',
        nights.changed.length ? el('p', {class: 'first'}, 'Not the same as last night:') : null,
        nights.changed.length ? list(nights.changed.map(text => el('li', {class: 'changed'}, arrows(text)))) : null,
        el('p', {class: 'first'}, nights.verdict, '.'),
        nights.findings.length ? list(nights.findings.map(({kind, text}) => el('li', {class: kind}, arrows(text)))) : null,
        nights.visible ? el('p', {class: 'hint'}, nights.visible, '.') : null) : null);
  }

  function command(text) {
    const code = el('code', null, text);
    const button = el('button', {type: 'button', onclick: () => {
      getSelection().selectAllChildren(code);
      document.execCommand('copy'); // works on pages from a disk too
      button.textContent = 'copied';
    }}, 'copy');
    return el('div', {class: 'command'}, el('pre', null, code), button);
  }

  // ---- The table

  /** One number of decimals for a whole column: two digits of what its numbers usually scatter by. */
  function decimals(scatters) {
    const known = scatters.filter(each => each > 0).sort((one, other) => one - other);
    return known.length ? Math.min(8, Math.max(0, 1 - Math.floor(Math.log10(known[known.length >> 1])))) : null;
  }

  /** With so many decimals where that can be read. */
  function fixed(value, digits) {
    const size = Math.abs(value);
    return digits == null || size >= 1e6 || (size > 0 && size < 10 ** -digits / 2) ? format(value, 3) : value.toFixed(digits);
  }

  /** own: {swatch(group), label}, what the rest of the page has of them. */
  function ranking(host, data, own) {
    const several = data.groups.length > 1;
    const samples = data.groups.map(group => group.results[data.rankedBy]).filter(Boolean);
    const digits = decimals(samples.map(each => each.deviation)) ?? decimals(samples.map(each => Math.abs(each.mean) / 10));
    const result = sample => (sample ? fixed(sample.mean, digits) + (sample.n > 1 ? ' ± ' + fixed(sample.deviation, digits) : '') : '–');
    const nights = group => data.nights?.results[group.name] ?? data.nights?.results[''];
    let baseline = data.baseline;
    const difference = at => (at === baseline ? [null, null] : data.differences[baseline]?.[at] ?? [null, null]);
    const table = new SortedTable(host, [
      {key: 'rank', label: '#', cell: row => (row.result == null ? '–' : String(row.rank))},
      {key: 'name', label: 'setting', text: true, cell: row => el('span', null, own.swatch(row.group), row.name)},
      {key: 'result', label: own.label, cell: row => el('span', null, result(row.group.results[data.rankedBy]))},
      ...(several ? [{key: 'difference', label: 'difference', cell: row => differenceText(row, baseline, digits)}] : []),
      {key: 'n', label: 'seeds', cell: row => el('span', null, String(row.n), row.lost ? el('span', {class: 'hint'}, ` of ${row.n + row.lost}`) : null)},
      {key: 'duration', label: 'time per run', cell: row => (row.duration == null ? '–' : duration(row.duration))},
      ...(data.nights?.dates.length > 1 ? [{key: 'change', label: 'since last night', cell: row => curve(nights(row.group), data.nights.dates, row.change)}] : []),
    ], 'Settings');
    const filter = el('input', {type: 'search', placeholder: 'filter settings', 'aria-label': 'filter settings', oninput: () => show(filter.value)});
    if (data.groups.length > MOST_ROWS) {
      table.most = MOST_ROWS;
      const all = el('button', {type: 'button', onclick: () => {
        table.most = Infinity;
        all.remove();
        show(filter.value);
      }}, `all ${data.groups.length} settings`);
      host.append(all);
    }

    function show(words = '') {
      const wanted = words.toLowerCase().split(/\s+/);
      table.show(data.groups.map((group, at) => {
        const n = group.results[data.rankedBy]?.n ?? 0;
        const [value, half] = difference(at);
        const series = nights(group) ?? [];
        return {
          group, at, rank: group.rank, name: group.name, result: group.results[data.rankedBy]?.mean, difference: value, half, n,
          lost: group.runs.length - n, duration: group.duration, change: series.at(-1) == null || series.at(-2) == null ? null : series.at(-1) / series.at(-2),
        };
      }).filter(row => wanted.every(word => row.name.toLowerCase().includes(word))));
    }

    if (several) {
      const choice = el('select', {onchange: () => {
        baseline = Number(choice.value);
        show(filter.value);
      }}, ...Object.keys(data.differences).map(at => el('option', {value: at, selected: Number(at) === baseline ? '' : null}, data.groups[at].name)));
      host.prepend(el('div', {class: 'links'}, filter, el('label', null, 'difference to ', choice)));
    }
    show();
  }

  /** Paired by seed; coloured where it is beyond chance. */
  function differenceText({at, difference, half}, baseline, digits) {
    if (at === baseline) return el('span', {class: 'hint'}, 'baseline');
    if (difference == null) return '–';
    const sign = difference > 0 ? '+' : difference < 0 ? '−' : '';
    const kind = half == null || Math.abs(difference) <= half ? 'hint' : difference < 0 ? 'better' : 'worse';
    return el('span', {class: kind}, sign + fixed(Math.abs(difference), digits), half == null ? '' : ' ± ' + fixed(half, digits));
  }

  function svg(tag, attributes, ...children) {
    const node = document.createElementNS('http://www.w3.org/2000/svg', tag);
    Object.entries(attributes).forEach(([name, value]) => node.setAttribute(name, value));
    node.append(...children);
    return node;
  }

  /** The last nights, with tonight's change; what differs by a tenth fills the height, so that equal numbers are a flat line. */
  function curve(means, dates, change) {
    const known = (means ?? []).filter(value => value != null);
    if (!known.length) return '–';
    const [low, high] = [Math.min(...known), Math.max(...known)];
    const range = Math.max(high - low, Math.abs(high) / 10) || 1;
    const points = means.map((value, at) => value == null ? null : [4 + 62 * at / Math.max(1, means.length - 1), 10 - 14 * (value - (low + high) / 2) / range]).filter(Boolean);
    const [[x, y]] = points.slice(-1);
    const percent = change == null ? NaN : Math.round(100 * (change - 1));
    return el('span', {title: dates.map((date, at) => `${date}: ${format(means[at], 3)}`).join('\n')}, svg('svg', {class: 'nights', width: 70, height: 20},
      svg('polyline', {points: points.map(point => point.map(each => each.toFixed(1)).join()).join(' ')}), svg('circle', {cx: x, cy: y, r: 2.5})),
      el('small', null, Number.isFinite(percent) ? `${percent > 0 ? '+' : percent < 0 ? '−' : ''}${Math.abs(percent)} %` : ''));
  }

  // ---- The chart

  const TICKS = 6;

  function ticks(low, high) {
    const rough = (high - low) / TICKS;
    const power = 10 ** Math.floor(Math.log10(rough));
    const step = power * [1, 2, 5, 10].find(each => each * power >= rough);
    const first = Math.ceil(low / step - 1e-9);
    return Array.from({length: Math.floor(high / step + 1e-9) - first + 1}, (_, at) => (first + at) * step);
  }

  /** 1, 2 and 5 of each decade; of many decades 1 only. */
  function logarithmicTicks(low, high) {
    const powers = Array.from({length: Math.ceil(Math.log10(high)) - Math.floor(Math.log10(low)) + 1}, (_, at) => 10 ** (Math.floor(Math.log10(low)) + at));
    const every = Math.ceil(powers.length / TICKS);
    return powers.filter((_, at) => at % every === 0).flatMap(power => (powers.length > 3 ? [power] : [power, 2 * power, 5 * power])).filter(tick => tick >= low && tick <= high);
  }

  /** One measure of a few settings, each named at the end of its line. lines: [{name, colour, x, y}]. */
  function chart(host, title, over, lines) {
    const figure = el('figure', {class: 'wide'}, el('figcaption', null, el('span', null, title, ' ', el('small', null, over))));
    const plot = figure.appendChild(el('div'));
    host.append(figure);
    const values = lines.flatMap(line => line.y).filter(value => value != null);
    const all = lines.flatMap(line => line.x);
    const [left, right] = [Math.min(0, ...all), Math.max(...all)];
    const [low, high] = [Math.min(...values), Math.max(...values)];
    const logarithmic = low > 0 && high / low > 10; // the end is what matters, and would lie on the axis
    const scaled = value => (logarithmic ? Math.log10(value) : value);
    const [bottom, top] = high > low ? [scaled(low), scaled(high)] : [scaled(low) - .5, scaled(low) + .5];

    function draw() {
      const width = Math.max(280, plot.clientWidth);
      const height = 260;
      const longest = Math.max(...lines.map(line => line.name.length));
      const names = Math.min(.42 * width, 7 * longest + 14);
      const x = value => 48 + (width - 48 - names) * (value - left) / ((right - left) || 1);
      const y = value => 10 + (height - 36) * (top - scaled(value)) / (top - bottom);
      const levels = logarithmic ? logarithmicTicks(low, high) : ticks(bottom, top);
      const drawn = svg('svg', {width, height, role: 'img', 'aria-label': `${title} of ${lines.map(line => line.name).join(', ')}`},
        ...levels.flatMap(level => [svg('line', {x1: 48, x2: width - names, y1: y(level), y2: y(level)}),
          svg('text', {x: 42, y: y(level) + 4, 'text-anchor': 'end'}, format(level, 3))]),
        ...ticks(left, right).map(tick => svg('text', {x: x(tick), y: height - 6, 'text-anchor': 'middle'}, format(tick, 3))));
      const ends = lines.map(line => ({...line, end: y(line.y.findLast(value => value != null))})).sort((one, other) => one.end - other.end);
      const below = ends.map((_, at) => height - 22 - 15 * (ends.length - 1 - at)); // so that all have room
      let lowest = 0;
      for (const [place, line] of ends.entries()) {
        const points = line.x.map((at, index) => (line.y[index] == null ? null : `${x(at).toFixed(1)},${y(line.y[index]).toFixed(1)}`)).filter(Boolean);
        drawn.append(svg('polyline', {points: points.join(' '), stroke: line.colour}));
        if (points.length === 1) drawn.append(svg('circle', {cx: points[0].split(',')[0], cy: points[0].split(',')[1], r: 3, fill: line.colour}));
        lowest = Math.min(below[place], Math.max(line.end + 4, lowest + 15));
        const most = Math.floor((names - 10) / 6.6);
        const text = svg('text', {class: 'name', x: width - names + 8, y: lowest, fill: line.colour}, line.name.length > most ? line.name.slice(0, most - 1) + '…' : line.name);
        text.append(svg('title', {}, line.name));
        drawn.append(text);
      }
      plot.replaceChildren(drawn);
    }

    new ResizeObserver(draw).observe(figure);
  }

  return {answers, ranking, chart};
})();
