- name: reads the clock
  fact: dateTime
  printed: "2026 11 23 20 09 21 072570123 1795464561 CET +0100 Monday 1 47\n2026-11-23T19:09:21\n"
  facts:
    {
      ansible_date_time:
        {
          year: "2026",
          month: "11",
          day: "23",
          hour: "20",
          minute: "09",
          second: "21",
          weekday: Monday,
          weekday_number: "1",
          weeknumber: "47",
          epoch: "1795464561",
          epoch_int: "1795464561",
          date: "2026-11-23",
          time: "20:09:21",
          iso8601: "2026-11-23T19:09:21Z",
          iso8601_micro: "2026-11-23T19:09:21.072570Z",
          iso8601_basic: 20261123T200921072570,
          iso8601_basic_short: 20261123T200921,
          tz: CET,
          tz_dst: CET,
          tz_offset: "+0100",
        },
    }
- name: has no part of a second where date knows none
  fact: dateTime
  printed: "2026 01 02 03 04 05 %N 1767323045 UTC +0000 Friday 5 00\n2026-01-02T03:04:05\n"
  facts:
    {
      ansible_date_time:
        {
          year: "2026",
          month: "01",
          day: "02",
          hour: "03",
          minute: "04",
          second: "05",
          weekday: Friday,
          weekday_number: "5",
          weeknumber: "00",
          epoch: "1767323045",
          epoch_int: "1767323045",
          date: "2026-01-02",
          time: "03:04:05",
          iso8601: "2026-01-02T03:04:05Z",
          iso8601_micro: "2026-01-02T03:04:05.000000Z",
          iso8601_basic: 20260102T030405000000,
          iso8601_basic_short: 20260102T030405,
          tz: UTC,
          tz_dst: UTC,
          tz_offset: "+0000",
        },
    }
- name: reads how long the machine is up
  fact: uptime
  printed: "6320.97 12000.11\n"
  facts: { ansible_uptime_seconds: 6320 }
- name: reads how busy it is
  fact: load
  printed: "3.04 2.18 2.60 1/200 77\n"
  facts: { ansible_loadavg: { 1m: 3.04, 5m: 2.18, 15m: 2.6 } }
