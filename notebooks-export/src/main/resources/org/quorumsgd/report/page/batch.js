/*
 * The page of a comparison, in a report and in Spark's UI. Its data are those of ComparisonPage.java. A source says what differs between the two:
 *   address(page)   where the link to a run leads
 *   curvesOf(group) adds the curves to a group that has none; left out if there are no more
 *   comparison(ids) the address of some runs side by side; left out if there is none
 */
'use strict';
const Batch = (() => {
  const {main, el, svg, colour, format, duration, SortedTable, remember} = Quorum;
  const {Chart, COLOURS} = Charts;
  const SHOWN = 5;
  const MOST_ROWS = 30;
  let source;

  const runLink = ([id, page]) => el('span', {class: 'run'}, page == null ? id : el('a', {href: source.address(page)}, id));
  /** The runs of a configuration. */
  const runLinks = group => el('ul', {class: 'runs'}, ...group.runs.map(run => el('li', null, runLink(run))));
  const section = (name, title, ...content) => el('section', {id: 'quorum-' + name}, el('h3', null, title), ...content);
  const mark = (status, text = status) => el('span', {class: 'state ' + status}, text);

  /** A few entries, the rest behind a click. */
  function list(entries) {
    const rest = entries.slice(SHOWN);
    return el('div', null, el('ul', null, ...entries.slice(0, SHOWN)),
      rest.length ? el('details', null, el('summary', null, `${rest.length} more`), el('ul', null, ...rest)) : null);
  }

  // ---- In words

  const arrows = text => text.replaceAll(' -> ', ' → ');

  /** Runs that are not done for one reason. */
  function ending({status, reason, runs, count}) {
    const names = runs.flatMap(run => [' ', runLink(run)]);
    const rest = [...names.slice(2 * SHOWN), count > runs.length ? ' …' : null];
    return el('li', null, mark(status, count > 1 ? `${format(count)} ${status}` : status), ...names.slice(0, 2 * SHOWN),
      count > SHOWN ? el('details', null, el('summary', null, `${format(count - SHOWN)} more`), ...rest) : el('br'), reason);
  }

  /** state: {isUnderWay, withdrawn, report}; only the tab has one. */
  function answers(data, {isUnderWay, progress: isLive, withdrawn = [], report}) {
    const [first, ...others] = data.verdict;
    const {nights} = data;
    const having = (...states) => data.early.filter(({status}) => states.includes(status));
    const [open, stopped] = [isUnderWay ? having('waiting', ...(isLive ? ['running'] : [])) : [], having('stopped')];
    const wrong = data.early.filter(each => ![...open, ...stopped].includes(each) && each.status !== 'withdrawn');
    const gate = data.gate.map(each => (withdrawn.includes(each.run[0]) ? {...each, kind: 'withdrawn', text: 'Withdrawn after its delivery.'} : each));
    const column = (...sections) => (sections.some(Boolean) ? el('div', null, ...sections) : null);
    return [
      column(
        section('verdict', isUnderWay ? 'Which is best so far' : 'Which is best',
          withdrawn.length ? el('p', {class: 'first worse'}, `Withdrawn since the batch ended: ${withdrawn.join(', ')}. This page shows the results before that.`) : null,
          el('p', {class: 'first'}, first), ...others.map(text => el('p', null, text))),
        isUnderWay || withdrawn.length ? null : section('next', 'What next',
          nights?.findings.some(({kind}) => kind === 'worse') ? el('p', {class: 'first'}, 'First find out what made tonight worse than last night.') : null,
          el('p', {class: 'first'}, data.next, data.command ? ':' : '.'), data.command ? command(data.command) : null),
        gate.length ? section('gate', 'The gate’s verdict', list(gate.map(({run, kind, text}) => el('li', null, mark(kind), ' ', runLink(run), el('br'), text))),
          report && !isUnderWay && !withdrawn.length ? el('p', {class: 'hint'}, 'The report shows whether a model was withdrawn later.') : null) : null,
        report ? section('report', isUnderWay ? 'The report will be at' : 'The report is at', command(report)) : null),
      column(
        wrong.length ? section('early', 'What went wrong', list(wrong.map(ending))) : null,
        stopped.length ? section('stopped', 'Stopped early', list(stopped.map(ending))) : null,
        data.warnings.length ? section('warnings', 'Warnings', list(data.warnings.map(text => el('li', null, text)))) : null,
        nights ? section('changes', 'What changed since last night',
          nights.changed.length ? el('p', {class: 'first'}, 'Not the same as last night:') : null,
          nights.changed.length ? list(nights.changed.map(text => el('li', {class: 'changed'}, arrows(text)))) : null,
          el('p', {class: 'first'}, nights.verdict, '.'),
          nights.findings.length ? list(nights.findings.map(({kind, text}) => el('li', {class: kind}, arrows(text)))) : null,
          nights.visible ? el('p', {class: 'hint'}, nights.visible, '.') : null) : null,
        isUnderWay && having('waiting').length ? section('waiting', 'Waiting', list(having('waiting').map(ending))) : null),
    ].filter(Boolean);
  }

  /** The bars of a batch that is under way, and of its running runs. */
  function progress({share, secondsLeft, running}) {
    const left = seconds => (seconds == null ? '' : `about ${duration(seconds)} left`);
    const row = (name, done, seconds) => el('div', null, name, el('progress', {max: 1, value: done, 'aria-label': 'share done'}), el('span', {class: 'hint'}, left(seconds)));
    return [row(el('strong', null, 'The batch'), share, secondsLeft),
      ...running.map(run => row(el('span', null, mark('running'), ' ', runLink([run.id, run.id])), run.share, run.secondsLeft))];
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

  /** One ranking. It keeps the reader's order, filter and baseline when its data change. */
  class Ranking {
    constructor(ranking, nights) {
      const {data, metric} = ranking;
      this.chosen = remember('ranking' + data, {filter: '', baseline: null, opened: {}, order: {}, showsAll: false});
      this.filter = el('input', {type: 'search', placeholder: 'filter configurations', 'aria-label': 'filter configurations', value: this.chosen.filter, oninput: () => {
        this.chosen.filter = this.filter.value;
        this.draw();
      }});
      this.choice = el('select', {onchange: () => {
        this.chosen.baseline = this.choice.value;
        this.draw();
      }});
      this.tools = el('div', {class: 'links'}, this.filter, el('label', null, 'difference to ', this.choice));
      this.node = el('div', {class: 'ranking'}, data ? el('h3', null, 'On ' + data) : null, this.tools);
      this.table = new SortedTable(this.node, [
        {key: 'rank', label: '#', cell: row => (row.rank == null ? '–' : String(row.rank))},
        {key: 'name', label: 'configuration', text: true, cell: row => pick(row.group)},
        {key: 'result', label: metric.name, cell: row => this.resultText(row.sample)},
        {key: 'difference', label: 'difference', cell: row => this.differenceText(row)},
        {key: 'n', label: 'seeds', cell: row => seeds(row.group, row.n)},
        ...(ranking.groups.some(group => group.epoch != null) ? [{key: 'epoch', label: 'delivered epoch', cell: row => format(row.epoch, 4)}] : []),
        {key: 'duration', label: 'time per run', cell: row => (row.duration == null ? '–' : duration(row.duration))},
        ...(nights?.dates.length > 1 ? [{key: 'change', label: `${nights.metric} by night`, cell: row => curve(row.nights, nights.dates, row.change)}] : []),
        {key: 'runs', label: 'runs', text: true, cell: row => this.runsOf(row.group)},
      ], 'Configurations', this.chosen.order);
      this.table.most = this.chosen.showsAll ? Infinity : MOST_ROWS;
      this.table.body.addEventListener('click', ({target}) => {
        if (!target.closest('a, label, details')) target.closest('tr')?.querySelector('summary').click();
      });
      this.all = this.node.appendChild(el('button', {type: 'button', onclick: () => {
        this.chosen.showsAll = true;
        this.table.most = Infinity;
        this.draw();
      }}));
      this.rest = this.node.appendChild(el('p'));
    }

    show(ranking, nights) {
      Object.assign(this, {ranking, nights});
      const samples = ranking.groups.map(group => group.results[ranking.metric.key]).filter(Boolean);
      this.digits = decimals(samples.map(each => each.deviation)) ?? decimals(samples.map(each => Math.abs(each.mean) / 10));
      const names = Object.keys(ranking.differences).map(at => ranking.groups[at].name);
      if (!names.includes(this.chosen.baseline)) this.chosen.baseline = null;
      if (names.join() !== [...this.choice.options].map(option => option.value).join()) {
        this.choice.replaceChildren(...names.map(name => el('option', {value: name}, name)));
      }
      this.choice.value = this.chosen.baseline ?? ranking.groups[ranking.baseline]?.name ?? '';
      this.tools.style.display = names.length > 1 || ranking.groups.length > MOST_ROWS ? '' : 'none';
      this.rest.textContent = ranking.count > ranking.groups.length ? `The report has all ${format(ranking.count)} configurations.` : '';
      this.draw();
    }

    draw() {
      const {groups, metric, differences} = this.ranking;
      const wanted = this.filter.value.toLowerCase().split(/\s+/);
      const baseline = groups.findIndex(group => group.name === this.choice.value);
      const rows = groups.map((group, at) => {
        const sample = group.results[metric.key];
        const [difference, half] = (at === baseline ? null : differences[baseline]?.[at]) ?? [null, null];
        const nights = this.nights?.results[group.label] ?? this.nights?.results[''] ?? [];
        return {
          group, sample, nights, difference, half, isBaseline: at === baseline, rank: group.rank, name: group.name, runs: group.name, result: sample?.mean, n: sample?.n ?? 0,
          duration: group.duration, epoch: group.epoch, change: nights.at(-1) == null || nights.at(-2) == null ? null : nights.at(-1) / nights.at(-2),
        };
      }).filter(row => wanted.every(word => row.name.toLowerCase().includes(word)));
      this.table.show(rows);
      this.all.textContent = `show all ${format(rows.length)}`;
      this.all.hidden = rows.length <= this.table.most;
    }

    runsOf(group) {
      const {opened} = this.chosen;
      return el('details', {open: opened[group.name] ? '' : null, ontoggle: ({target}) => (opened[group.name] = target.open)},
        el('summary', {'aria-label': 'runs of ' + group.name}, 'show'), runLinks(group));
    }

    resultText(sample) {
      return sample?.mean == null ? '–' : fixed(sample.mean, this.digits) + (sample.deviation == null ? '' : ' ± ' + fixed(sample.deviation, this.digits));
    }

    /** Paired by seed; coloured where it is beyond chance. */
    differenceText({isBaseline, difference, half}) {
      if (isBaseline) return el('span', {class: 'hint'}, 'baseline');
      if (difference == null) return '–';
      const sign = difference > 0 ? '+' : difference < 0 ? '−' : '';
      const isNegligible = this.digits != null && Math.abs(difference) < Math.min(1, half);
      const size = isNegligible ? Math.abs(difference).toFixed(this.digits) : fixed(Math.abs(difference), this.digits);
      const kind = half == null || Math.abs(difference) <= half ? 'hint' : (difference > 0) === this.ranking.metric.higherIsBetter ? 'better' : 'worse';
      return el('span', {class: kind}, sign + size, half == null ? '' : ' ± ' + fixed(half, this.digits));
    }
  }

  /** How many runs count, and what the others are doing. It leads to the runs side by side, if the source has such a page. */
  function seeds(group, n) {
    const others = Object.entries(group.states).filter(([state]) => state !== 'done').map(([state, runs]) => `${runs} ${state}`);
    const ids = group.runs.filter(([, page]) => page != null).map(([id]) => id);
    const count = source.comparison && ids.length ? el('a', {href: source.comparison(ids), title: 'Its runs side by side'}, String(n)) : String(n);
    return el('span', null, count, others.length ? el('small', null, others.join(', ')) : null);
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

  // ---- The curves: one for each chosen configuration, in a band over its seeds

  const VALIDATION_LOSS = {title: 'Validation loss', unit: 'loss', key: 'validation_loss'};
  const chartOf = key => [VALIDATION_LOSS, ...Charts.COMPARISONS].find(chart => chart.key === key);
  const slots = new Map(); // the name of a chosen group -> the number of its colour
  const panels = []; // [{host, wanted, charts}]
  const rankings = new Map();
  const chosen = {drawn: null, axis: null, view: null}; // drawn: the reader's slots, if there are any
  let groups = [];

  const colourName = name => 'c' + slots.get(name) % COLOURS;

  /** A group keeps its colour for as long as it is drawn. */
  function choose(name) {
    const used = new Set(slots.values());
    if (!slots.has(name)) slots.set(name, Array.from({length: used.size + 1}, (_, at) => at).find(at => !used.has(at)));
  }

  const swatch = ({name}) => el('span', {class: 'swatch', style: slots.has(name) ? `background:var(--${colourName(name)})` : null});

  function pick(group) {
    const onchange = event => {
      if (event.target.checked) choose(group.name);
      else slots.delete(group.name);
      chosen.drawn = [...slots];
      rankings.forEach(ranking => ranking.draw());
      draw();
    };
    return el('label', {class: 'pick'}, el('input', {
      type: 'checkbox', 'aria-label': 'draw ' + group.name, onchange, checked: slots.has(group.name) ? '' : null,
      disabled: group.curves || source.curvesOf || slots.has(group.name) ? null : '',
    }), swatch(group), group.name);
  }

  /** Converts a round to the chosen axis, between the rounds at which both are known. */
  function place(axes, axis, round) {
    const {round: known, [Charts.AXES[axis]]: values} = axes;
    const next = known.findIndex(each => each >= round);
    if (next <= 0) return values.at(next) * round / known.at(next);
    return values[next - 1] + (values[next] - values[next - 1]) * (round - known[next - 1]) / (known[next] - known[next - 1]);
  }

  /** The end of such curves is what matters, and it would lie on the axis. */
  function spansDecades(measured, {key}) {
    const values = measured.flatMap(group => group.curves[key].mean).filter(value => value != null);
    return key.endsWith('loss') && Math.min(...values) > 0 && Math.max(...values) > 30 * Math.min(...values);
  }

  function draw() {
    const picked = groups.filter(group => slots.has(group.name));
    picked.filter(group => !group.curves).forEach(group => source.curvesOf?.(group));
    const has = (group, name) => group.axes?.[Charts.AXES[name]];
    const axes = Object.keys(Charts.AXES).filter(name => picked.some(group => has(group, name)));
    const axis = [chosen.axis, 'epochs', ...axes].find(name => axes.includes(name));
    for (const {host, wanted, charts} of panels) {
      for (const chart of new Set([...wanted, ...charts.keys()])) {
        const measured = picked.filter(group => has(group, axis) && group.curves[chart.key]?.mean.some(value => !chart.log || value > 0));
        if (!wanted.includes(chart) || !measured.length) {
          charts.get(chart)?.remove();
          charts.delete(chart);
          continue;
        }
        if (!charts.has(chart)) charts.set(chart, new Chart(host, {...chart, log: chart.log || spansDecades(measured, chart)}, wanted.indexOf(chart)));
        const [x, ...lines] = uPlot.join(measured.map(group => {
          const {round, mean, low = mean, high = mean} = group.curves[chart.key];
          return Charts.within(chosen.view, round.map(each => place(group.axes, axis, each)), mean, low, high);
        }));
        charts.get(chart).show(x, measured.map((group, at) => ({
          label: group.name, colour: colour(colourName(group.name)), values: lines[3 * at],
          ...(group.curves[chart.key].low ? {low: lines[3 * at + 1], high: lines[3 * at + 2]} : {}),
        })), {over: axis});
      }
    }
    parts.tools.style.display = axes.length ? '' : 'none';
    changed(parts.axes, [axes, axis, chosen.view], () => [
      Charts.axisChoice(axes, axis, name => {
        chosen.axis = name;
        Charts.look(null);
      }),
      el('button', {type: 'button', disabled: chosen.view ? null : '', onclick: () => Charts.look(null)}, 'zoom out')]);
  }

  /** Draws the charts that the page has left out. */
  function drawOthers(host) {
    panels.push({host, wanted: [VALIDATION_LOSS, ...Charts.COMPARISONS].filter(chart => !panels[0].wanted.includes(chart)), charts: new Map()});
    draw();
  }

  // ---- The page

  const parts = Object.fromEntries(['heading', 'running', 'answers', 'sweep', 'tools', 'axes', 'best', 'ranking'].map(name => [name, el('div', {id: 'quorum-' + name})]));
  const shown = new Map();

  /** Fills a part only if its data have changed, so that what the reader has opened or selected stays. */
  function changed(part, data, content) {
    const text = JSON.stringify(data);
    if (shown.get(part) !== text) part.replaceChildren(...content());
    shown.set(part, text);
  }

  function begin(from) {
    source = from;
    Object.entries({answers: 'answers', tools: 'links', axes: 'links', best: 'charts'}).forEach(([name, style]) => parts[name].classList.add(style));
    parts.tools.append(parts.axes, Charts.smoothingChoice(),
      el('span', {class: 'hint'}, 'A line is the mean over the seeds, and its band goes from the lowest to the highest. Drag to zoom.'));
    main.append(parts.heading, parts.running, parts.answers, parts.sweep, parts.tools, parts.best, parts.ranking);
    panels.push({host: parts.best, wanted: [], charts: new Map()});
    Charts.follow(view => {
      chosen.view = view;
      draw();
    });
  }

  /** Shows new data. state: {isUnderWay, progress, note, withdrawn, report}, all of which only the tab has. */
  function show(data, state = {}) {
    document.title = `${data.title} - Quorum`;
    if (!shown.size) {
      remember('curves', chosen).drawn?.forEach(([name, slot]) => slots.set(name, slot));
      if (chosen.view) Charts.look(chosen.view);
    }
    changed(parts.heading, [data.title, data.ended, data.times, state.note], () => [
      el('h2', null, data.title), el('p', null, [data.ended, data.times, state.note].filter(Boolean).join('; '))]);
    changed(parts.running, state.progress, () => (state.progress ? progress(state.progress) : []));
    changed(parts.answers, [{...data, rankings: null, drawn: null, sweep: null}, {...state, progress: Boolean(state.progress)}], () => answers(data, state));
    if (shown.get(parts.ranking) === JSON.stringify(data)) return;
    shown.set(parts.ranking, JSON.stringify(data));
    groups = data.rankings.flatMap(ranking => ranking.groups);
    Sweep.show(parts.sweep, data.sweep, label => {
      const group = groups.find(each => each.label === label);
      return group ? runLinks(group) : el('p', null, 'The report lists them.');
    });
    if (chosen.drawn?.length && !groups.some(({name}) => slots.has(name))) chosen.drawn = null; // of another batch with this title
    if (!chosen.drawn) {
      const wanted = data.drawn.slice(0, COLOURS);
      [...slots.keys()].filter(name => !wanted.includes(name)).forEach(name => slots.delete(name));
      wanted.forEach(choose);
    }
    const keyOf = ranking => JSON.stringify([ranking.data, ranking.metric, data.nights?.dates, ranking.groups.some(group => group.epoch != null)]);
    const keys = data.rankings.map(keyOf);
    if (keys.join() !== [...rankings.keys()].join()) {
      rankings.clear();
      data.rankings.forEach(ranking => rankings.set(keyOf(ranking), new Ranking(ranking, data.nights)));
      parts.ranking.replaceChildren(...[...rankings.values()].map(ranking => ranking.node));
    }
    data.rankings.forEach(ranking => rankings.get(keyOf(ranking)).show(ranking, data.nights));
    panels[0].wanted = [data.rankings[0].metric.key === 'validation_error' ? 'validation_error' : 'validation_loss', 'train_loss', 'spread'].map(chartOf);
    draw();
  }

  return {begin, show, drawOthers, colourOf: ({name}) => (slots.has(name) ? `var(--${colourName(name)})` : 'transparent')};
})();
