package io.streamwright.benchmarks.flink;

import io.streamwright.benchmarks.data.Orders;
import io.streamwright.benchmarks.data.Orders.Customer;
import io.streamwright.benchmarks.data.Orders.Order;
import io.streamwright.benchmarks.data.Orders.Totals;
import org.apache.flink.api.common.functions.OpenContext;
import org.apache.flink.api.common.state.ListState;
import org.apache.flink.api.common.state.ListStateDescriptor;
import org.apache.flink.api.common.state.MapState;
import org.apache.flink.api.common.state.MapStateDescriptor;
import org.apache.flink.api.common.state.ValueState;
import org.apache.flink.api.common.state.ValueStateDescriptor;
import org.apache.flink.api.java.tuple.Tuple2;
import org.apache.flink.streaming.api.functions.co.KeyedCoProcessFunction;
import org.apache.flink.util.Collector;

/** Joins orders with their customer and emits the updated totals of their window, in one operator to avoid a second shuffle. */
@SuppressWarnings("NullAway.Init") // Flink calls open() first
final class CustomerTotals
        extends KeyedCoProcessFunction<Long, Tuple2<Long, Order>, Tuple2<Long, Customer>, Tuple2<Long, Totals>> {
    private static final long serialVersionUID = 1L;
    private static final long WINDOW_MS = Orders.WINDOW.toMillis();

    private transient ValueState<Customer> customer;
    private transient ListState<Order> earlyOrders;
    private transient MapState<Long, Totals> totalsByWindowEnd;

    @Override
    public void open(OpenContext context) {
        customer = getRuntimeContext().getState(new ValueStateDescriptor<>("customer", Customer.class));
        earlyOrders = getRuntimeContext().getListState(new ListStateDescriptor<>("early", Order.class));
        totalsByWindowEnd =
                getRuntimeContext().getMapState(new MapStateDescriptor<>("totals", Long.class, Totals.class));
    }

    @Override
    public void processElement1(Tuple2<Long, Order> order, Context context, Collector<Tuple2<Long, Totals>> out)
            throws Exception {
        Customer buyer = customer.value();
        if (buyer == null) {
            earlyOrders.add(order.f1);
        } else {
            out.collect(add(order.f1, buyer, context));
        }
    }

    @Override
    public void processElement2(Tuple2<Long, Customer> row, Context context, Collector<Tuple2<Long, Totals>> out)
            throws Exception {
        customer.update(row.f1);
        for (Order order : earlyOrders.get()) {
            out.collect(add(order, row.f1, context));
        }
        earlyOrders.clear();
    }

    private Tuple2<Long, Totals> add(Order order, Customer buyer, Context context) throws Exception {
        long windowEnd = (order.timeMs() / WINDOW_MS + 1) * WINDOW_MS;
        Totals totals = totalsByWindowEnd.get(windowEnd);
        if (totals == null) {
            totals = Totals.NONE;
            context.timerService().registerEventTimeTimer(windowEnd);
        }
        totals = totals.add(order.soldTo(buyer));
        totalsByWindowEnd.put(windowEnd, totals);
        return Tuple2.of(buyer.id(), totals);
    }

    @Override
    public void onTimer(long windowEnd, OnTimerContext context, Collector<Tuple2<Long, Totals>> out) throws Exception {
        totalsByWindowEnd.remove(windowEnd);
    }
}
