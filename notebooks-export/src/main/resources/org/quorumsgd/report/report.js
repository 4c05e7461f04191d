/* The report's pages: data from the file itself, and what a tab that is watched does not need. */
'use strict';

const Report = (() => {
  const data = JSON.parse(document.getElementById('data').textContent);
  const {main, el, format, SortedTable} = Quorum;
  const names = new Map([
    ['test_error', 'test error'], ['validation_error', 'validation error'], ['test_loss', 'test loss'], ['validation_loss', 'validation loss'],
    ['train_loss', 'train loss'], ['spread', 'spread'], ['images_per_second', 'examples/s'],
    ['mean_staleness', 'mean staleness'], ['virtual_time', 'virtual time'],
  ]);

  // ---- CSV

  /** A spreadsheet takes text that begins with one of = + - @ for a formula; an apostrophe before it makes it text. */
  const plain = value => (typeof value === 'string' && /^'*[=+@\t\r-]/.test(value) && !Number.isFinite(+value) ? `'${value}` : String(value));
  const cell = value => (value == null ? '' : /[",;\t\r\n]/.test(plain(value)) ? `"${plain(value).replaceAll('"', '""')}"` : plain(value));

  /** Address of a file made of rows of cells. */
  const csv = rows => URL.createObjectURL(new Blob([rows.map(row => row.map(cell).join() + '\n').join('')], {type: 'text/csv'}));

  // ---- One run

  /** The columns of a table of rounds between two rounds, both included. */
  function between(columns, [from, to], last = Infinity) {
    const at = columns.round.map((round, index) => (round >= from && round <= to ? index : -1)).filter(index => index >= 0).slice(-last);
    return Object.fromEntries(Object.entries(columns).map(([key, values]) => [key, at.map(index => values[index])]));
  }

  function part({from, to}) {
    if (from == null || !data.series.round) return data;
    const {round} = data.perAgent;
    const strip = round.map((each, index) => (each >= from && each <= to ? index : -1)).filter(index => index >= 0);
    return {
      ...data, series: between(data.series, [from, to]), table: between(data.series, [from, to], 30),
      perAgent: {
        ...data.perAgent, round: strip.map(at => round[at]),
        ...Object.fromEntries(['distance', 'loss', 'learningRate', 'staleness'].filter(key => data.perAgent[key])
          .map(key => [key, data.perAgent[key].map(row => strip.map(at => row[at]))])),
      },
    };
  }

  function roundsCsv() {
    const columns = Object.keys(data.series);
    return csv([columns, ...(data.series.round ?? []).map((_, at) => columns.map(key => data.series[key][at]))]);
  }

  const stateOf = each => (each.status === 'running' ? 'running when this was written' : each.status);

  /** A comparison's links to its runs end with the number of directories between them, and its own file. */
  const fromHere = page => `${page}#from=${page.split('/').filter(part => part !== '.').length - 1}/${location.pathname.split('/').at(-1)}`;

  function wayBack() {
    const [, depth, file] = location.hash.match(/^#from=(\d\d?)\/([^/\\]*)$/) ?? [];
    return depth ? [['Back to the comparison', './' + '../'.repeat(depth) + file]] : [];
  }

  async function run() {
    const rounds = roundsCsv();
    await Quorum.show(RunPage.show, {
      live: false,
      id: () => data.id,
      ids: () => [],
      runs: async () => ({runs: [data]}),
      run: async (id, query) => part(query),
      state: stateOf,
      links: {run: () => null, runs: () => null, comparison: () => null, of: each => [...wayBack(), ['Plotted rounds as CSV', rounds, each.id + '-rounds.csv']]},
    });
    const rows = document.getElementById('quorum-rows');
    if (data.theory.length) rows.before(theory());
    if (data.layers.length) rows.before(layers());
    if (data.staleness) rows.before(staleness());
    rows.after(facts());
  }

  function theory() {
    const host = el('div', {id: 'quorum-theory'}, el('h3', null, 'Theory and this run'));
    new SortedTable(host, [
      {key: 'quantity', label: 'quantity', text: true, cell: row => row.quantity},
      {key: 'theory', label: 'theory', text: true, cell: row => row.theory},
      {key: 'run', label: 'this run', text: true, cell: row => row.run},
      {key: 'holds', label: 'holds', text: true, cell: row => row.holds},
    ], 'Theory and this run').show(data.theory.map(([quantity, says, did, holds]) => ({quantity, theory: says, run: did, holds})));
    return host;
  }

  function layers() {
    const host = el('div', {id: 'quorum-layers'}, el('h3', null, 'Layers at the end'));
    const all = data.layers.reduce((sum, layer) => sum + (layer.spread ?? 0), 0);
    new SortedTable(host, [
      {key: 'block', label: 'array', text: true, cell: row => row.block}, {key: 'parameters', label: 'parameters'}, {key: 'spread', label: 'spread'},
      {key: 'share', label: 'share of the spread, %', cell: row => format(row.share, 3)},
      {key: 'each', label: 'spread per parameter', cell: row => format(row.each, 3)},
    ], 'Layers at the end').show(data.layers.map(layer => ({
      ...layer, share: all > 0 ? 100 * layer.spread / all : null, each: layer.spread == null ? null : layer.spread / layer.parameters,
    })));
    return host;
  }

  function staleness() {
    const host = el('div', {id: 'quorum-staleness'}, el('h3', null, 'Staleness of each agent’s commits'));
    new SortedTable(host, [
      {key: 'agent', label: 'agent', cell: row => String(row.agent)}, {key: 'commits', label: 'commits'},
      {key: 'mean', label: 'mean', cell: row => format(row.mean, 4)},
      {key: 'rms', label: 'root mean square', cell: row => format(row.rms, 4)}, {key: 'largest', label: 'largest'},
    ], 'Staleness of each agent’s commits').show(data.staleness.agents);
    return host;
  }

  function facts() {
    return el('div', {id: 'quorum-facts'}, el('h3', null, 'Provenance'),
      el('dl', {class: 'facts'}, ...data.facts.flatMap(([name, value]) => [el('dt', null, name), el('dd', {'data-fact': name}, value)])));
  }

  // ---- Several runs, those that differ in their seed only as one group

  /** The mean with the digits that its deviation leaves. */
  function meanText({n, mean, deviation}) {
    if (mean == null) return '–';
    if (n < 2 || !(deviation > 0) || Math.abs(mean) >= 1e5 || Math.abs(mean) < 1e-3) {
      return format(mean, 4) + (n < 2 ? '' : ' ± ' + format(deviation, 2));
    }
    const digits = Math.min(6, Math.max(0, 1 - Math.floor(Math.log10(deviation))));
    return `${mean.toFixed(digits)} ± ${deviation.toFixed(digits)}`;
  }

  /** The answers first; whatever else was measured is drawn when somebody asks for it. */
  function comparison() {
    let details;
    const read = () => (details ??= JSON.parse(document.getElementById('details').textContent));
    const complete = group => Object.assign(group, read().groups[group.name]);
    Quorum.show(from => {
      Batch.begin(from);
      Batch.show(data);
    }, {live: false, state: stateOf, address: fromHere, curvesOf: complete});
    const more = el('details', {id: 'quorum-more', ontoggle: () => {
      if (more.childElementCount > 1) return;
      data.rankings.forEach(ranking => ranking.groups.forEach(complete));
      everything(more, read());
    }}, el('summary', null, 'All metrics, charts and runs'));
    // What it shows is read last.
    document.addEventListener('DOMContentLoaded', () => main.append(more));
  }

  function everything(host, details) {
    const groups = data.rankings.flatMap(ranking => ranking.groups);
    const seeded = groups.some(group => group.runs.length > 1);
    const [measures, charts, runs] = ['measures', 'charts', 'runs'].map(name => el('div', {id: 'quorum-' + name}));
    charts.className = 'charts';
    host.append(seeded ? el('p', null, 'Runs that differ only in their seed share a row, with the mean ± sample standard deviation and the range of the n finished runs.') : '',
      measures, charts, runs, el('details', null, el('summary', null, 'What all runs share'), el('pre', null, details.common)));
    data.rankings.forEach(({metric}) => names.set(metric.key, metric.name));
    const measured = [...names.keys()].filter(key => groups.some(group => group.results[key]));
    data.rankings.forEach(ranking => showMeasures(measures, ranking, measured, seeded));
    measures.append(el('div', {class: 'links'}, el('a', {href: rankingCsv(groups, measured), download: `${data.title}-ranking.csv`}, 'Ranking as CSV')));
    Batch.drawOthers(charts);
    showRuns(runs, groups, details.runs);
  }

  function showMeasures(host, {data: dataSet, metric, groups}, measured, seeded) {
    const samples = groups.map(group => group.results[metric.key]).filter(Boolean);
    const scale = [Math.min(...samples.map(each => each.lowest)), Math.max(...samples.map(each => each.highest))];
    if (dataSet) host.append(el('h3', null, 'On ' + dataSet));
    new SortedTable(host, [
      {key: 'rank', label: 'rank', cell: row => String(row.rank ?? '–')},
      {key: 'name', label: 'configuration', text: true, cell: row => row.name},
      {key: 'n', label: 'n'},
      ...(seeded ? [{key: 'each', label: `${metric.name} of each`, cell: row => dots(row.group.results[metric.key], scale)}] : []),
      ...measured.map(key => ({key, label: names.get(key), cell: row => result(row.group.results[key])})),
    ], 'All metrics').show(groups.map(group => ({
      rank: group.rank, group, name: group.name, each: group.results[metric.key]?.mean, n: group.results[metric.key]?.n ?? 0,
      ...Object.fromEntries(measured.map(key => [key, group.results[key]?.mean])),
    })));
  }

  function result(sample) {
    if (!sample) return '–';
    return el('span', null, meanText(sample), sample.n > 1 ? el('small', null, `${format(sample.lowest, 4)} … ${format(sample.highest, 4)}`) : null);
  }

  /** Each run as a dot, on one scale for all groups; a tick is the mean. */
  function dots(sample, [low, high]) {
    const left = value => `left:${(high > low ? 100 * (value - low) / (high - low) : 50).toFixed(1)}%`;
    return el('span', {class: 'dots', title: sample?.values.map(value => format(value, 4)).join(', ')},
      ...(sample ? [el('i', {class: 'mean', style: left(sample.mean)}), ...sample.values.map(value => el('i', {style: left(value)}))] : []));
  }

  function rankingCsv(groups, measured) {
    const parts = ['n', 'mean', 'deviation', 'lowest', 'highest'];
    return csv([['group', ...measured.flatMap(key => parts.map(name => `${key}_${name}`))],
      ...groups.map(group => [group.name, ...measured.flatMap(key => parts.map(name => group.results[key]?.[name]))])]);
  }

  /** The tab's own table, each run in the colour of its group. */
  function showRuns(host, groups, runs) {
    const table = el('div');
    host.replaceChildren(el('h3', null, 'Runs and their differences'), table);
    const colours = new Map(groups.flatMap(group => group.runs.map(([id]) => [id, Batch.colourOf(group)])));
    Runs.showDifferences(table, runs.map(each => ({...each, colour: colours.get(each.id)})), {links: {run: each => each.page && fromHere(each.page)}});
  }

  return {run, comparison};
})();
