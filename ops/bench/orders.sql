-- A generated shop database for ops/bench/compression, with random keys, amounts, times and text.
select setseed(0.5);
create function pick(words text) returns text language sql volatile as
  $$ select list[1 + floor(random() * cardinality(list))] from string_to_array(words, ' ') as list $$;
create table orders (
  id bigint primary key, reference uuid, customer bigint, placed timestamptz, status text,
  total numeric(10, 2), email text, address text, details jsonb);
create table order_lines (
  order_id bigint, line int, product int, quantity int, price numeric(8, 2), primary key (order_id, line));
insert into orders
select id, gen_random_uuid(), random() * 100000,
  timestamptz '2025-01-01' + (id + random()) * interval '90 seconds',
  pick('paid shipped delivered delivered returned'), random() * 900,
  left(md5(random()::text), 10) || '@example.' || pick('com org net'),
  concat_ws(' ', (random() * 400)::int, pick('Mill Station Church Park Bridge Market Forest Lake'),
    pick('Road Street Lane Avenue'), (random() * 99999)::int),
  jsonb_build_object('channel', pick('web app store'), 'payment', pick('card invoice transfer'),
    'tracking', (random() * 1e12)::bigint)
from generate_series(1, 200000) as id;
insert into order_lines
select id, line, random() * 20000, 1 + random() * 4, random() * 200
from orders, generate_series(1, 1 + id % 5) as line;
create index on orders (customer);
create index on orders (placed);
create unique index on orders (reference);
checkpoint;
