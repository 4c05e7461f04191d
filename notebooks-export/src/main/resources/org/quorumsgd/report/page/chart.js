/* Charts over rounds or another axis. Those of a page are zoomed and smoothed together. */
'use strict';

const Charts = (() => {
  const {el, colour, format, pressable} = Quorum;
  const COLOURS = 8;
  const COMPARISONS = [
    {title: 'Test error', unit: 'error rate, or 1 − R²', key: 'test_error'},
    {title: 'Validation error', unit: 'error rate, or 1 − R²', key: 'validation_error'},
    {title: 'Train loss', unit: 'loss', key: 'train_loss'},
    {title: 'Test loss', unit: 'loss', key: 'test_loss'},
    {title: 'Spread of the agents', unit: '(1/p) Σ |xⁱ − x̄|²', key: 'spread', log: true},
    {title: 'Throughput', unit: 'examples / s', key: 'images_per_second'},
    {title: 'Mean staleness', unit: 'staleness of a commit', key: 'mean_staleness'},
  ];
  const AXES = {rounds: 'round', epochs: 'epoch', seconds: 'wall_seconds', 'service times': 'virtual_time'};
  let view = null; // the rounds that all charts show, [from, to]; null: all of them
  let whenViewChanges = () => {};

  function look(range) {
    view = range;
    whenViewChanges(view);
  }

  /** The new ends of the view after a key, in widths of the view from its beginning. */
  const KEYS = {'+': [.25, .75], '=': [.25, .75], '-': [-.5, 1.5], 'ArrowLeft': [-.25, .75], 'ArrowRight': [.25, 1.25], '0': [-Infinity, Infinity]};

  let smoothing = 0; // the share of a curve's points over which it is averaged
  const allCharts = new Set();

  /** A slider that smooths all charts of the page. */
  const smoothingChoice = () => el('label', {class: 'choice'}, 'smoothing', el('input', {type: 'range', min: 0, max: .3, step: .01, value: 0, oninput: event => {
    smoothing = Number(event.target.value);
    allCharts.forEach(chart => chart.plot?.setData(chart.data()));
  }}));

  /** A centred moving average of the measured values. Its window narrows towards both ends, so that it shifts nothing. */
  function smoothed(values) {
    const measured = values.filter(value => value != null);
    const half = Math.round(smoothing * measured.length / 2);
    let at = -1;
    return half === 0 ? values : values.map(value => {
      if (value == null) return value;
      const reach = Math.min(half, ++at, measured.length - 1 - at);
      return measured.slice(at - reach, at + reach + 1).reduce((sum, each) => sum + each) / (2 * reach + 1);
    });
  }

  /** A chart, in its place among the others, that keeps its hidden series and its scale when its data change. */
  class Chart {
    constructor(host, {title, unit, log, bars}, place) {
      this.unit = unit;
      this.log = Boolean(log);
      this.bars = Boolean(bars);
      this.marks = [];
      this.told = el('small');
      this.plotted = el('div', bars ? null : {
        tabindex: 0, role: 'group', 'aria-label': title, 'aria-keyshortcuts': 'Plus - ArrowLeft ArrowRight 0', onkeydown: event => this.press(event),
      });
      this.logButton = el('button', {type: 'button', title: 'Logarithmic scale', onclick: () => {
        this.log = !this.log;
        this.draw();
      }}, 'log');
      this.figure = el('figure', {style: `order: ${place}`}, el('figcaption', null, el('span', null, title, ' ', this.told), this.logButton), this.plotted);
      host.append(this.figure);
      new ResizeObserver(() => this.plot?.setSize(this.size())).observe(this.plotted);
      allCharts.add(this);
    }

    press(event) {
      if (!KEYS[event.key] || event.ctrlKey || event.metaKey || event.altKey || !this.rounds) return;
      event.preventDefault();
      const [first, last] = this.whole ?? view; // a chart that was made during a zoom knows no more
      const [from, to] = view ?? this.whole;
      const [begin, end] = KEYS[event.key].map(share => from + share * (to - from));
      const start = Math.max(first, Math.min(begin, last - (end - begin)));
      if (end - begin < last - first) this.lookAt([start, start + end - begin]);
      else look(null);
    }

    lookAt(range) {
      look(this.over.startsWith('round') ? [Math.max(0, Math.floor(range[0])), Math.ceil(range[1])] : range);
    }

    remove() {
      allCharts.delete(this);
      this.plot?.destroy();
      this.plot = null;
      this.figure.remove();
    }

    /** How far two bars are apart. */
    get barWidth() {
      return this.rounds.length > 1 ? this.rounds[1] - this.rounds[0] : 1;
    }

    size() {
      return {width: Math.max(200, this.plotted.clientWidth), height: 230};
    }

    /**
     * series: [{label, colour, dash, values, low, high}], values over rounds, in a band where low and high are given; marks: [{from, to}],
     * rounds to be seen; chosen: the round of the delivered model; joints: [{round, label}], where the run was resumed; over: what the horizontal axis is, where that is not the round.
     */
    show(rounds, series, {marks = [], chosen = null, joints = [], over = 'round'} = {}) {
      const lines = (all, x) => [x, ...all.map(s => s.label + s.colour + Boolean(s.low))].join();
      const far = isFar(series);
      const sameLines = this.series && this.far === far && lines(this.series, this.over) === lines(series, over);
      if (far && !this.far) this.log = true;
      this.far = far;
      this.rounds = rounds;
      if (!view) this.whole = [rounds[0], rounds.at(-1)];
      this.marks = marks;
      this.lines = [...joints.map(joint => ({...joint, dashed: true})), ...(chosen == null ? [] : [{round: chosen, label: 'chosen model'}])];
      if (!this.bars) this.plotted.ariaDescription = this.lines.map(({round, label}) => `${label} at round ${round}`).join(', ') || null;
      this.over = over;
      this.series = series;
      if (sameLines && this.plot) this.plot.setData(this.data());
      else this.draw();
    }

    data() {
      const drawn = value => (value != null && Math.abs(value) < FARTHEST && (!this.log || value > 0) ? value : null);
      const banded = this.series.filter(s => s.low);
      return [this.rounds, ...[...this.series.map(s => s.values), ...banded.flatMap(s => [s.high, s.low])]
        .map(values => (this.bars ? values.map(drawn) : smoothed(values.map(drawn))))];
    }

    draw() {
      const hidden = new Set(this.plot?.series.filter(s => !s.show).map(s => s.label));
      const banded = this.series.filter(s => s.low);
      this.plot?.destroy();
      this.logButton.setAttribute('aria-pressed', this.log);
      const [text, line] = [colour('muted'), colour('line')];
      const many = this.series.length > COLOURS; // too many for a legend: the nearest line is named
      const axis = {stroke: text, grid: {stroke: line, width: 1}, ticks: {stroke: line, width: 1}, font: '12px system-ui', labelFont: '12px system-ui'};
      this.plot = new uPlot({
        ...this.size(),
        scales: {x: {time: false, ...(this.bars ? {range: (u, min, max) => [min - this.barWidth / 2, max + this.barWidth / 2]} : {})},
          y: {distr: this.log ? 3 : 1, ...(this.bars ? {range: (u, min, max) => (this.log ? [.5, 2 * max] : [0, 1.05 * max])} : {})}},
        axes: [
          {...axis, label: this.over, labelSize: 18, size: 32},
          {...axis, label: this.unit, labelSize: 18, size: (u, ticks) => 20 + 7.5 * Math.max(4, ...(ticks ?? []).map(tick => tick?.length ?? 0)),
            values: (u, ticks) => ticks.map(tick => (tick == null ? '' : format(tick, 4))),
            ...(this.log ? logarithmic : {})},
        ],
        cursor: {
          sync: {key: this.bars ? null : 'rounds', filters: {pub: type => type === 'mousemove' || type === 'mouseleave'}},
          drag: {x: !this.bars, y: false, setScale: false},
          bind: {dblclick: () => () => look(null)},
          dataIdx: nearestMeasured,
          ...(many ? {focus: {prox: 1e6}} : {}),
        },
        legend: {show: !many},
        ...(many ? {focus: {alpha: .15}} : {}),
        hooks: {drawClear: [u => this.mark(u)], draw: [u => this.lines.forEach(line => this.markRound(u, line))], setCursor: [u => many && this.name(u)], setSeries: [u => many && this.name(u)], setSelect: [u => {
          if (u.select.width < 4) return;
          const range = [u.posToVal(u.select.left, 'x'), u.posToVal(u.select.left + u.select.width, 'x')];
          u.setSelect({left: 0, top: 0, width: 0, height: 0}, false);
          this.lookAt(range);
        }], setSeries: [(u, at, {show}) => {
          const band = banded.indexOf(this.series[at - 1]);
          if (show != null && band >= 0) [0, 1].forEach(edge => u.setSeries(this.edgeOf(band) + edge, {show}));
        }]},
        series: [{label: this.over, value: (u, value) => format(value)}, ...this.series.map(s => ({
          label: s.label, stroke: s.colour, width: many ? 1 : 1.5, dash: s.dash, spanGaps: true, show: !hidden.has(s.label),
          // A few values are seen as dots, and one alone would not be seen at all.
          points: {size: 4, show: (u, at) => u.data[at].reduce((n, value) => n + (value != null), 0) <= 20},
          // Without a cursor the legend has the newest values.
          value: (u, value, at, index) => format(index == null ? u.data[at].findLast(each => each != null) : value),
          ...(this.bars ? {paths: uPlot.paths.bars({size: [.85, 48]}), fill: s.colour + 'aa', points: {show: false}} : {}),
        })), ...banded.flatMap(s => Array.from({length: 2}, () => ({
          label: s.label, class: 'edge', stroke: 'transparent', spanGaps: true, points: {show: false}, show: !hidden.has(s.label),
        })))],
        bands: banded.map((s, at) => ({series: [this.edgeOf(at), this.edgeOf(at) + 1], fill: s.colour + '33'})),
      }, this.data(), this.plotted);
      this.plotted.querySelectorAll('.u-series:not(:first-child, .edge) th').forEach(pressable);
    }

    /** Where the upper edge of a band is among the plot's series; the lower one comes next. */
    edgeOf(band) {
      return 1 + this.series.length + 2 * band;
    }

    /** Draws a labeled line at a round. The labels of dashed ones stand lower. */
    markRound({bbox: {left, top, width, height}, ctx, valToPos}, {round, label, dashed}) {
      const x = valToPos(round, 'x', true);
      if (!(x >= left - 1 && x <= left + width + 1)) return;
      const side = x > left + width / 2 ? -1 : 1;
      const pixel = devicePixelRatio;
      ctx.save();
      Object.assign(ctx, {fillStyle: colour(dashed ? 'muted' : 'text'), font: `${12 * pixel}px system-ui`, textAlign: side > 0 ? 'left' : 'right', textBaseline: 'top'});
      for (let y = 0; y < height; y += 6 * pixel) ctx.fillRect(x, top + y, pixel, Math.min(height - y, (dashed ? 3 : 6) * pixel));
      ctx.fillText(label, x + side * 5 * pixel, top + (dashed ? 17 : 2) * pixel);
      ctx.restore();
    }

    /** The part of the chart in which an alarm lasted. */
    mark(plot) {
      const {left, top, width, height} = plot.bbox;
      const within = round => Math.min(left + width, Math.max(left, plot.valToPos(round, 'x', true)));
      plot.ctx.save();
      plot.ctx.fillStyle = colour('alarm');
      for (const {from, to} of this.marks) {
        const begin = within(from);
        plot.ctx.fillRect(begin, top, Math.max(2, (to == null ? left + width : within(to)) - begin), height);
      }
      plot.ctx.restore();
    }

    /** Says which line is nearest to the cursor. */
    name(plot) {
      const at = plot.cursor.left < 0 ? -1 : plot.series.findIndex((series, index) => index && series._focus);
      const value = at < 0 ? null : plot.data[at][plot.cursor.idxs?.[at] ?? plot.cursor.idx];
      this.told.textContent = value == null ? '' : `${plot.series[at].label}: ${format(value, 3)}`;
    }
  }

  /** Beyond it the plots' library finds no ticks; a run that gets there has long diverged, and its table has the numbers. */
  const FARTHEST = 1e30;
  /** Whether what came before would lie on the axis of a linear chart. */
  const isFar = series => series.some(({values}) => values.some(value => value > 1e12));

  /** At most six ticks, where the library's would overlap. */
  const logarithmic = {
    splits: (u, at, min, max) => {
      const low = Math.floor(Math.log10(min));
      const powers = Array.from({length: Math.ceil(Math.log10(max)) - low + 1}, (_, nth) => low + nth);
      const ticks = digits => powers.flatMap(power => digits.map(digit => Number(`${digit}e${power}`))).filter(tick => tick >= min && tick <= max);
      const decades = ticks([1]);
      return [ticks([1, 2, 3, 4, 5, 6, 7, 8, 9]), ticks([1, 2, 5])].find(some => some.length <= 6)
        ?? decades.filter((_, nth) => nth % Math.ceil(decades.length / 6) === 0);
    },
    filter: (u, ticks) => ticks,
    values: (u, ticks) => ticks.map(tick => (tick < 1e-4 || tick >= 1e6 ? tick.toExponential(0) : format(tick))),
  };

  /** The index nearest to the cursor's at which the series is measured. */
  function nearestMeasured(plot, series, index) {
    const values = plot.data[series];
    if (series === 0 || values[index] != null) return index;
    for (let step = 1; step < values.length; step++) {
      if (values[index - step] != null) return index - step;
      if (values[index + step] != null) return index + step;
    }
    return index;
  }

  /** The points between both ends of a range, null for all. */
  function within(range, x, ...lines) {
    const shown = x.map((_, at) => at).filter(at => x[at] != null && (!range || (x[at] >= range[0] && x[at] <= range[1])));
    return [x, ...lines].map(values => shown.map(at => values[at]));
  }

  /** What charts may be drawn over. */
  const axisChoice = (axes, chosen, choose) => el('span', {class: 'choice', role: 'group', 'aria-label': 'horizontal axis'}, 'over',
    ...axes.map(name => el('button', {type: 'button', 'aria-pressed': name === chosen, onclick: () => choose(name)}, name)));

  /** `changed` is called with the part [from, to] that the charts are to show, null for all. */
  function follow(changed) {
    whenViewChanges = changed;
  }

  return {Chart, view: () => view, look, follow, within, axisChoice, smoothingChoice, COMPARISONS, COLOURS, AXES};
})();
