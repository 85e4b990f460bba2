# Dates, their differences, strftime and strptime. Recorded and compared in UTC.
vars:
  day: 2024-02-29
  noon: 2027-01-01 12:05:09.250000
  east: 2024-12-30 01:00:00+02:00
  west: 2024-12-29 20:30:00-03:30
  same: 2024-12-29 23:00:00Z
  zoned: '%Y-%m-%dT%H:%M:%S%z'
values: |
  '%a %A %b %B %c %C %d %D %e %F %g %G %h %H %I %j %k %l' | strftime(1798805109, true)
  '%m %M %n %p %P %r %R %s %S %t %T %u %U %V %w %W %x %X %y %Y %z %Z %%' | strftime(1798805109, true)
  '%U %W %V %G %g %j %l %I %p' | strftime(1735516800, true)
  '%U %W %V %G' | strftime(1672531200, true)
  '%-d %-m %-H %-I %-j %-e %_d %_m %0e %0k %^a %^B %#b %#p %#Z %^c %-y' | strftime(1704164645, true)
  '%5d|%_5d|%-5d|%10A|%010A|%3Y|%6Y|%1m|%12F|%Ey|%Od|%EY' | strftime(1704164645, true)
  '%f %q %N %:z %Q %' | strftime(1.5, true)
  '%F %T' | strftime(-1.5, true)
  '%F' | strftime('', true)
  '%F' | strftime('0x10', true)
  '%F' | strftime(1e300, true)
  '%F %T' | strftime(true, true)
  '%F' | strftime([1], true)
  noon.strftime('%f|%z|%Z|%-d|%%f|%s')
  east.strftime('%H %z %Z')
  same.strftime('%H %z %Z')
  west.strftime(format='%z %Z')
  day.strftime('%F %T %f')
  noon.strftime()
  '{:%d.%m.%Y}'.format(day)
  '{}'.format(east)
  [noon.microsecond, noon.second, noon.weekday(), noon.isoweekday(), noon.toordinal()]
  noon.isocalendar() | list
  east.isocalendar() | list
  [noon.isocalendar().year, noon.isocalendar().week, noon.isocalendar().weekday]
  noon.date()
  noon.date() | type_debug
  noon.ctime()
  day.hour
  day.date()
  day.timestamp()
  day.isoformat()
  noon.isoformat(' ')
  noon.isoformat(timespec='seconds')
  noon.isoformat('_', 'milliseconds')
  east.isoformat(timespec='minutes')
  east.isoformat(timespec='microseconds')
  east.isoformat(timespec='days')
  noon.replace(microsecond=0, hour=1)
  noon.replace(2020, 2)
  east.replace(day=1)
  east.replace(tzinfo=none)
  day.replace(year=2023)
  day.replace(hour=1)
  noon.replace(month=13)
  noon.replace(day='1')
  east.timestamp()
  noon.timestamp()
  east.astimezone()
  east.utcoffset().total_seconds()
  noon.utcoffset()
  noon.tzinfo
  east == same
  east < west
  [west, east] | max
  east == noon
  east < noon
  day < noon
  day == day.replace(day=29)
  (west - east).total_seconds()
  east - noon
  day - noon
  (noon - noon.replace(year=2026, microsecond=1)) | string
  (east - west) | string
  (day - day.replace(day=28)) | string
  (day - day) | string
  (day - day) | type_debug
  (day - day) is mapping
  'set' if day - day else 'zero'
  (west - east) > (east - same)
  (west - east) == (west - same)
  [(east - west).days, (east - west).seconds, (east - west).microseconds]
  noon + (west - east)
  (west - east) + east
  east - (west - east)
  day + (day - day.replace(day=1))
  ((west - east) + (west - east) * 2) | string
  ((west - east) / 8) | string
  (west - east) / (west - same)
  (west - east) // (west - same)
  (-(west - east)) | string
  (east - west) | abs | string
  [noon, day, east] | string
  east | to_json
  '2025-01-15T10:00:00+0530' | to_datetime(zoned)
  '2025-01-15T10:00:00-00:30' | to_datetime(zoned)
  '2025-01-15T10:00:00Z' | to_datetime(zoned)
  '2025-01-15T10:00:00+2500' | to_datetime(zoned)
  '2025-01-15T10:00:00' | to_datetime(zoned)
  '2025-02-30 00:00:00' | to_datetime
  '2025-13-01 00:00:00' | to_datetime
  '2025-01-01 24:00:00' | to_datetime
  '2025-1-2   3:4:5' | to_datetime
  '0033-01-02 03:04:05' | to_datetime
  '2025-01-02 03:04:05.123457' | to_datetime('%Y-%m-%d %H:%M:%S.%f')
  '2025-01-02 03:04:05 ' | to_datetime
  '202511' | to_datetime('%Y%m%d')
  '2025131' | to_datetime('%Y%m%d')
  'Jan  5 09:00:00 2026 GMT' | to_datetime('%b %d %H:%M:%S %Y %Z')
  'Jan 5 2026 XYZ' | to_datetime('%b %d %Y %Z')
  'Foo 5 2026' | to_datetime('%b %d %Y')
  'monday, 5 OCTOBER 68' | to_datetime('%A, %d %B %y')
  '12:30 am' | to_datetime('%I:%M %p')
  '12:30 PM' | to_datetime('%I:%M %p')
  '01:30 PM' | to_datetime('%I:%M %p')
  '2024 366' | to_datetime('%Y %j')
  '2025 10 3' | to_datetime('%Y %U %w')
  '2025 0 Fri' | to_datetime('%Y %W %a')
  '2024 10 7' | to_datetime('%Y %W %u')
  '2026-W53-5' | to_datetime('%G-W%V-%u')
  '2026-W53' | to_datetime('%G-W%V')
  'Tue Jan  2 03:04:05 2024' | to_datetime('%c')
  '01/02/24 03:04:05 5%' | to_datetime('%x %X 5%%')
  '2024-01-02' | to_datetime('%F')
  '2024 2024' | to_datetime('%Y %Y')
  '(2024)' | to_datetime('(%Y)')
  'fixed' | to_datetime('fixed')
texts: |
  took {{ west - east }}
