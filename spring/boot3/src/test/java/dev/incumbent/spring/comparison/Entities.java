package dev.incumbent.spring.comparison;

import jakarta.persistence.AttributeConverter;
import jakarta.persistence.Basic;
import jakarta.persistence.CascadeType;
import jakarta.persistence.Column;
import jakarta.persistence.ConstraintMode;
import jakarta.persistence.Convert;
import jakarta.persistence.ElementCollection;
import jakarta.persistence.Embeddable;
import jakarta.persistence.Embedded;
import jakarta.persistence.Entity;
import jakarta.persistence.FetchType;
import jakarta.persistence.ForeignKey;
import jakarta.persistence.GeneratedValue;
import jakarta.persistence.GenerationType;
import jakarta.persistence.Id;
import jakarta.persistence.Inheritance;
import jakarta.persistence.InheritanceType;
import jakarta.persistence.JoinColumn;
import jakarta.persistence.Lob;
import jakarta.persistence.ManyToMany;
import jakarta.persistence.ManyToOne;
import jakarta.persistence.OneToMany;
import jakarta.persistence.OneToOne;
import jakarta.persistence.OrderColumn;
import jakarta.persistence.Version;
import java.sql.Blob;
import java.time.Instant;
import java.time.ZonedDateTime;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.hibernate.annotations.Cache;
import org.hibernate.annotations.CacheConcurrencyStrategy;
import org.hibernate.annotations.DynamicUpdate;
import org.hibernate.annotations.Filter;
import org.hibernate.annotations.FilterDef;
import org.hibernate.annotations.JdbcTypeCode;
import org.hibernate.annotations.ParamDef;
import org.hibernate.annotations.SQLDelete;
import org.hibernate.annotations.SQLRestriction;
import org.hibernate.annotations.TenantId;
import org.hibernate.annotations.UpdateTimestamp;
import org.hibernate.type.SqlTypes;

/** The shop's mappings. Scenarios use methods, which proxies and enhanced classes intercept. */
final class Entities {
  private Entities() {}

  @Entity(name = "Customer")
  @DynamicUpdate
  public static class Customer {
    @Id long id;
    int total;

    @OneToMany(mappedBy = "customer", cascade = CascadeType.ALL)
    List<Purchase> orders;

    @ElementCollection Set<Address> addresses;

    public Set<Address> addresses() {
      return addresses;
    }

    public void add() {
      total++;
    }

    public void setTotal(int value) {
      total = value;
    }

    public int total() {
      return total;
    }

    public List<Purchase> orders() {
      return orders;
    }
  }

  @Embeddable
  public static class Address {
    String city;
    String street;

    public void setCity(String value) {
      city = value;
    }

    public void setStreet(String value) {
      street = value;
    }
  }

  @Entity(name = "Purchase")
  @Cache(usage = CacheConcurrencyStrategy.READ_WRITE)
  @FilterDef(name = "named", parameters = @ParamDef(name = "name", type = String.class))
  @FilterDef(name = "paid")
  @Filter(name = "paid", condition = "paid")
  public static class Purchase {
    @Id long id;
    boolean paid;
    boolean mailed;
    int amount;
    String note;
    Instant touched;
    @Embedded Address address;

    @ManyToOne(fetch = FetchType.LAZY)
    Customer customer;

    @Cache(usage = CacheConcurrencyStrategy.READ_WRITE)
    @ElementCollection
    List<String> items;

    @Filter(name = "named", condition = "name = :name")
    @OneToMany(mappedBy = "purchase", cascade = CascadeType.ALL, orphanRemoval = true)
    List<Line> lines;

    static Purchase withId(long id) {
      Purchase order = new Purchase();
      order.id = id;
      return order;
    }

    public Purchase pay() {
      paid = true;
      return this;
    }

    public void refund() {
      paid = false;
    }

    public Purchase mail() {
      mailed = true;
      return this;
    }

    public void add() {
      amount++;
    }

    /** The column has only microseconds. */
    public void touch(int second) {
      touched = Instant.ofEpochSecond(second, 123_456_789);
    }

    public Line addLine(String name) {
      Line line = new Line();
      line.name = name;
      line.purchase = this;
      lines.add(line);
      return line;
    }

    public boolean paid() {
      return paid;
    }

    public Address address() {
      return address;
    }

    public Customer customer() {
      return customer;
    }

    public List<String> items() {
      return items;
    }

    public List<Line> lines() {
      return lines;
    }

    public void setNote(String value) {
      note = value;
    }

    public void setCustomer(Customer value) {
      customer = value;
    }

    public void setItems(List<String> value) {
      items = value;
    }
  }

  @Entity(name = "Line")
  public static class Line {
    @Id
    @GeneratedValue(strategy = GenerationType.IDENTITY)
    Long id;

    String name;
    int amount;
    @ManyToOne Purchase purchase;

    public void add() {
      amount++;
    }

    public void unlink() {
      purchase = null;
    }

    public void setName(String value) {
      name = value;
    }
  }

  @Entity(name = "Ticket")
  public static class Ticket {
    @Id long id;
    @Version int version;
    boolean paid;
    boolean mailed;
    int amount;

    public Ticket pay() {
      paid = true;
      return this;
    }

    public void mail() {
      mailed = true;
    }

    public void add() {
      amount++;
    }
  }

  @Entity(name = "Coupon")
  @SQLRestriction("not deleted")
  @SQLDelete(sql = "UPDATE coupon SET deleted = true WHERE id = ?")
  public static class Coupon {
    @Id long id;
    boolean deleted;
    boolean mailed;

    public Coupon hide() {
      deleted = true;
      return this;
    }

    public void mail() {
      mailed = true;
    }
  }

  @Entity(name = "Scan")
  public static class Scan {
    @Id long id;
    int views;
    @Lob Blob image;
  }

  /** Has what only {@code SharedViewTest} uses. */
  @Entity(name = "Parcel")
  public static class Parcel {
    @Id long id;
    int scans;
    boolean sent;
    ZonedDateTime due;
    @UpdateTimestamp Instant updated;
    @Embedded Address address;
    @ElementCollection List<Instant> history;

    @OneToMany(cascade = CascadeType.ALL)
    @JoinColumn(name = "parcel_id", nullable = false)
    @OrderColumn
    List<Sticker> stickers;

    @Column(name = "customer_id")
    Long customerId;

    @ManyToOne
    @JoinColumn(
        name = "customer_id",
        insertable = false,
        updatable = false,
        foreignKey = @ForeignKey(ConstraintMode.NO_CONSTRAINT))
    Customer customer;
  }

  @Entity(name = "Sticker")
  public static class Sticker {
    @Id @GeneratedValue Long id;
    String text;
  }

  /** Receives a native query's results. Its test drops the table. */
  @Entity(name = "Report")
  public static class Report {
    @Id long id;
  }

  @Entity(name = "Payment")
  @Inheritance(strategy = InheritanceType.JOINED)
  public static class Payment {
    @Id long id;
    @TenantId String tenant;
    int amount;

    public void add() {
      amount++;
    }
  }

  @Entity(name = "Card")
  public static class Card extends Payment {
    String holder;
    String brand;

    public void setHolder(String value) {
      holder = value;
    }

    public void setBrand(String value) {
      brand = value;
    }
  }

  /** Has no {@code equals}, like many classes of JSON columns. */
  public static class Theme {
    public String colour;
  }

  /** The same, for a converter. */
  public static class Settings {
    public String colour;
  }

  public static class SettingsText implements AttributeConverter<Settings, String> {
    @Override
    public String convertToDatabaseColumn(Settings settings) {
      return settings.colour;
    }

    @Override
    public Settings convertToEntityAttribute(String text) {
      Settings settings = new Settings();
      settings.colour = text;
      return settings;
    }
  }

  @Embeddable
  public static class Contact {
    String email;
    @ElementCollection Set<String> phones;

    public Set<String> phones() {
      return phones;
    }

    public void setEmail(String value) {
      email = value;
    }
  }

  @Entity(name = "Avatar")
  public static class Avatar {
    @Id @GeneratedValue Long id;
    @OneToOne Profile profile;

    Avatar() {}

    Avatar(Profile profile) {
      this.profile = profile;
    }
  }

  @Entity(name = "Profile")
  public static class Profile {
    @Id long id;
    int visits;
    @Lob String biography;

    @Basic(fetch = FetchType.LAZY)
    String motto;

    @JdbcTypeCode(SqlTypes.JSON)
    Theme settings;

    @JdbcTypeCode(SqlTypes.JSON)
    Map<String, String> extras;

    @Convert(converter = SettingsText.class)
    Settings converted;

    @Embedded Contact contact;
    @ElementCollection Set<String> tags;
    @ElementCollection Map<String, String> labels;
    @ElementCollection @OrderColumn List<String> steps;
    @ManyToMany Set<Customer> friends;

    @OneToOne(mappedBy = "profile", cascade = CascadeType.ALL, orphanRemoval = true)
    Avatar avatar;

    public Profile addAvatar() {
      avatar = new Avatar(this);
      return this;
    }

    public void removeAvatar() {
      avatar = null;
    }

    public void visit() {
      visits++;
    }

    /** Changes every attribute but the visits. */
    public Profile edit(String text) {
      biography += text;
      motto += text;
      settings.colour += text;
      extras.put(text, text);
      converted.colour += text;
      contact.setEmail(text);
      tags.add(text);
      labels.merge("a", text, String::concat);
      steps.add(0, text);
      return this;
    }

    public String render() {
      return List.of(
              biography,
              motto,
              settings.colour,
              extras,
              converted.colour,
              tags,
              labels,
              steps,
              friends.size(),
              avatar != null)
          .toString();
    }

    public Contact contact() {
      return contact;
    }

    public Set<Customer> friends() {
      return friends;
    }
  }
}
